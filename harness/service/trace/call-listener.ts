/** Records the service's calls to the mocks for a trace, with their payloads and responses. */
import { unescape as decoded } from "node:querystring";
import type { TracedCall } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { CallTap, ServedCall } from "../mocks/call-tap.ts";
import { unpacked } from "../processor/keyed-request.ts";
import type { Incoming, Reaction } from "../processor/processor-server.ts";
import { type Hidden, outcomesIn, payloadOf, saltedHashOf } from "./call-payload.ts";
import { type HeardSteps, VALUE_CHARACTERS_MAX } from "./heard.ts";

const KEY_CHARACTERS_MAX = 300;
/**
 * Matches the parts that differ in every mail: the values of `Message-ID` and `Date`, and the boundary of
 * `Content-Type`.
 */
const OF_EACH_MAIL = /^<[^<>\s]+@[^<>\s]+>$|^(\w{3}, )?\d{1,2} \w{3} \d{4} [\d:]+ .*$|boundary=.*$/gm;

const NO_REPLY: Readonly<Record<Reaction & string, string>> = {
  none: "no response",
  close: "connection closed",
  reset: "connection reset",
};

/** Listens until the returned function is called. */
export function listenToCalls(tap: CallTap, heard: HeardSteps, now: () => Micros, hidden: Hidden): () => void {
  tap.listener = (request) => {
    const at = now();
    heard.open += 1;
    return (served) => {
      heard.open -= 1;
      heard.activeAt = performance.now();
      if (served === null) return;
      const body = unpacked(request.body, request.headers["content-encoding"]);
      const values = decoded(
        [served.call.key, request.path, request.query, body.slice(0, VALUE_CHARACTERS_MAX)].join(" "),
      );
      heard.add({ values, step: { ...callOf(request, body, served, hidden), at, endedAt: now() } });
    };
  };
  return () => {
    tap.listener = null;
  };
}

function callOf(
  { method, path, query, headers, left }: Incoming,
  body: string,
  { call, reaction }: ServedCall,
  hidden: Hidden,
): Omit<TracedCall, "at" | "endedAt"> {
  const { dependency, route, noun, key, result, made, replica, worker } = call;
  const clean = (text: string): string => redacted(text, hidden.secrets).slice(0, KEY_CHARACTERS_MAX);
  // Remove a mail's id and date, because they differ each time.
  const isMail = method === "DATA";
  const text = isMail ? body.replace(OF_EACH_MAIL, "") : body;
  const isDelivered = typeof reaction === "object" && !reaction.isTruncated && !left.aborted;
  return {
    ...{ type: "call", names: [], dependency, route, noun, result },
    ...(replica !== null && { replica }),
    ...(worker !== undefined && { worker }),
    // Add a hash to a redacted key, because two keys may differ only in a secret.
    key: key === null || clean(key) === key ? key : `${clean(key)} [hash ${saltedHashOf(key)}]`,
    ...(call.undeclaredKey !== undefined && { undeclaredKey: call.undeclaredKey }),
    ...(call.hasIgnoredKey && { hasIgnoredKey: true }),
    ...(made.id !== undefined && { id: clean(made.id) }),
    payload: payloadOf({ path, query, body: text, contentType: headers["content-type"] ?? "" }, hidden),
    digest: saltedHashOf(isMail ? text : call.digest),
    response: isDelivered ? String(reaction.status) : lossOf(reaction, left),
    ...(isDelivered && { says: outcomesIn(reaction.body.toString(), hidden, noun === null) }),
  };
}

function lossOf(reaction: Reaction, left: AbortSignal): string {
  if (left.aborted) return "no response";
  return typeof reaction === "string" ? NO_REPLY[reaction] : "a response that was cut off";
}
