/** Passes requests on to a real API. It sends those with a key twice, or loses their first response. */

import { decoded } from "../../http/burst/content-encoding.ts";
import type { ApiResponse, PlacedFault } from "../../model/client/client-history.ts";
import { bodyFields } from "../../model/client/request-fields.ts";
import type { ResponseKind } from "../../model/client/response-fault.ts";
import { isToldToWait } from "../../model/run/retry-policy.ts";
import type { Contract } from "../../model/target/contract.ts";
import { forwarded } from "../../service/processor/forward.ts";
import { digestOf, isOperation, type KeyedRequest } from "../../service/processor/keyed-request.ts";
import { BODY_BYTES_MAX, type Reply } from "../../service/processor/processor-server.ts";
import type { Counterpart, Handled } from "./counterpart.ts";
import { fingerprintOf } from "./request-record.ts";

interface Exchange {
  readonly reply: Reply | null;
  readonly answer: ApiResponse;
}

export function stutterProxy(api: URL, contract: Contract, step: PlacedFault | null): Counterpart {
  const seenKeys = new Set<string | null>();
  /**
   * The fingerprints of requests whose response was dropped. The next equal request counts as the retry and gets no
   * fault, even with another key.
   */
  const waiting = new Set<string>();

  /**
   * Returns null without a complete response. The client then sees a closed connection, as it would without the proxy.
   */
  function passOn(incoming: KeyedRequest["incoming"]) {
    return forwarded(api, incoming, incoming.left).catch(() => null);
  }

  async function exchange({ incoming }: KeyedRequest): Promise<Exchange> {
    const reply = await passOn(incoming);
    return { reply, answer: responseOf(reply, contract) };
  }

  async function exchanges(
    request: KeyedRequest,
    how: PlacedFault | null,
  ): Promise<readonly [Exchange, ...Exchange[]]> {
    if (how === "copy-at-once") {
      const [one, other] = await Promise.all([exchange(request), exchange(request)]);
      return rankOf(other, contract) < rankOf(one, contract) ? [other, one] : [one, other];
    }
    const first = await exchange(request);
    // Sends the duplicate only after a success. After an error, the API might execute it without the test knowing.
    return how === "copy-later" && first.answer.kind === "success" ? [first, await exchange(request)] : [first];
  }

  return {
    isJudged: (request) => Boolean(request.key) && isOperation(request),
    pass: async ({ incoming }) => (await passOn(incoming)) ?? "close",
    async handle(request): Promise<Handled> {
      const isRetry = waiting.delete(fingerprintOf(request)) || seenKeys.has(request.key);
      const disturbance = isRetry ? null : step;
      seenKeys.add(request.key);
      const all = await exchanges(request, disturbance);
      const [{ reply, answer }] = all;
      if (disturbance === "lost") waiting.add(fingerprintOf(request));
      const reaction = disturbance === "lost" || reply === null ? "close" : reply;
      return { reaction, kind: answer.kind, hasEffect: false, disturbance, apiAnswers: all.map((one) => one.answer) };
    },
  };
}

/** Ranks two responses, so that the tests get the one that a single request would have got. */
function rankOf({ reply, answer }: Exchange, { replay: { marker, statuses } }: Contract): number {
  const isReplay =
    (marker && reply?.headers[marker.header.toLowerCase()] === marker.value) || statuses.includes(answer.status ?? 0);
  return 2 * ["success", "refusal", "error", "conflict", "unanswered"].indexOf(answer.kind) + Number(isReplay);
}

function responseOf(reply: Reply | null, contract: Contract): ApiResponse {
  if (reply === null) return { status: null, kind: "unanswered", digest: "" };
  // Decodes only for the comparison, and the client gets the original bytes. If decoding fails, the error message is
  // compared.
  const text = decoded(
    Buffer.from(reply.body),
    reply.headers["content-encoding"]?.toString(),
    BODY_BYTES_MAX,
  ).toString();
  const fields = bodyFields(text, "");
  const id = fields.get("/id") ?? fields.get("/data/id");
  const kind = kindOf(reply.status, text, contract);
  return {
    status: reply.status,
    kind,
    digest: digestOf([...fields].sort()),
    ...(id !== undefined && { id: digestOf(id) }),
  };
}

function kindOf(status: number, text: string, contract: Contract): ResponseKind {
  const outcome = { kind: "responded", status, headers: {}, body: { text, bytes: text.length } } as const;
  if (status === 429 || isToldToWait(contract, outcome)) return "conflict";
  return status < 400 ? "success" : status < 500 ? "refusal" : "error";
}
