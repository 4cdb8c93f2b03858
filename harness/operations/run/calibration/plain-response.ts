/** Checks the response to a fault-free request. If it is not a success, the error tells the user what to change. */

import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../../core/fail.ts";
import { unknownEncodingIn } from "../../../http/burst/content-encoding.ts";
import { excerpt, type Outcome } from "../../../model/target/operation.ts";
import { FIXED_VALUE_ADVICE } from "../remote/key-place-check.ts";
import { isServed, statusOf } from "../remote/limit-refusals.ts";
import { meterOf } from "../remote/meter.ts";
import { redirectAdvice } from "../remote/redirect.ts";
import type { Stage } from "../stage.ts";
import { compensationHint } from "./failing-plain.ts";
import { isSuccess, type Sent } from "./plain-request.ts";
import { refusedCallAdvice } from "./refused-calls.ts";
import { outcomeWords, requestLine } from "./sent-words.ts";

const END_KNOWN_MS = 300;

/** Pass `endpoint` only for a plain request. */
export async function checkResponse(stage: Stage, what: string, sent: Sent, endpoint?: string): Promise<void> {
  if (isSuccess(stage, sent)) return;
  const { file } = stage.target;
  const { attempt, place, outcome } = sent;
  const expected = file.operations[attempt.endpoint]?.success ?? [];
  const got = outcomeWords(stage, outcome);
  const words = `${file.name}: ${what} at ${place} got ${got}, expected ${file.deliveries ? "any 2xx" : expected.join(" or ")}`;
  const status = outcome.kind === "responded" ? outcome.status : 0;
  const hint = status > 0 && status < 500 ? compensationHint(stage, attempt.endpoint, false) : "";
  const guess = `; ${directAdvice(stage, sent) ?? (await advice(stage, outcome))}${hint}${requestLine(attempt)}`;
  throw new Failure("not-ready", (text) => `${words}${text}`, {
    service: { at: "request" },
    refusal: { status, shown: got, endpoint },
    guess,
  });
}

/** Only with `--url`. Undefined: the usual advice fits. */
function directAdvice(stage: Stage, sent: Sent): string | undefined {
  const meter = meterOf(stage.target);
  if (!meter?.remote.isDirect) return undefined;
  const { outcome, place } = sent;
  const status = statusOf(outcome);
  const hasWorked = meter.writes.some((write) => isServed(write.outcome));
  if (hasWorked && status >= 400 && status < 500 && status !== 401)
    return `it succeeded before with another key, so its body may work only once. ${FIXED_VALUE_ADVICE}`;
  const reason = outcome.kind === "responded" ? outcome.body.text : outcome.reason;
  const wantsCertificate = status > 0 ? /(SSL|client) certificate/i : /ALERT|^(closed|reset)$/;
  if (place.startsWith("https:") && wantsCertificate.test(reason))
    return "if the service needs a client certificate, use --curl with --cert and --key";
  return redirectAdvice(stage, sent);
}

async function advice(stage: Stage, outcome: Outcome): Promise<string> {
  const ofCall = refusedCallAdvice(stage);
  if (ofCall !== null) return ofCall;
  if (outcome.kind === "responded") {
    const { deliveries, start } = stage.target.file;
    const mayLackHeader = start === undefined && [401, 403].includes(outcome.status);
    if (stage.target.remote?.isDirect)
      return mayLackHeader
        ? "check the credentials, or add --header 'authorization: …'"
        : "check --request, --body, and --success";
    if (deliveries === undefined) return "check `request`, `success`, and `callers` in the target file";
    if (![400, 401, 403].includes(outcome.status)) return "check `deliveries` in the target file";
    const keys = outcome.status === 400 ? "`body` and `sign`" : "`sign`";
    return `check ${keys} in the target file: its scheme and its secret must be those of the receiver`;
  }
  if (outcome.kind === "refused" && outcome.reason.includes("proxy"))
    return "check the address and the password of the proxy, or add the host to NO_PROXY";
  if (outcome.kind === "refused" && /certificate|SELF_SIGNED|ISSUER|LEAF_SIGNATURE/i.test(outcome.reason)) {
    return "set NODE_EXTRA_CA_CERTS to the file of the certificate's authority, or of the certificate itself if it is self-signed. --curl also takes --cacert and -k";
  }
  if (stage.target.file.start === undefined) return "is the service running there?";
  // Wait briefly to see whether the process crashed. Its connections close before its exit is reported.
  await sleep(END_KNOWN_MS, undefined, { signal: stage.signal });
  return stage.running.ended() ?? "the service's output is in the folder logs of the report directory";
}

/**
 * Throws if the response cannot be decompressed. Its content would be unreadable, and equal responses could look
 * different.
 */
export function checkEncoding({ target }: Stage, endpoint: string, outcome: Outcome): void {
  if (outcome.kind !== "responded" || !outcome.body.text.includes("\ufffd")) return;
  const unknown = unknownEncodingIn(outcome.headers["content-encoding"]);
  if (unknown === undefined) return;
  throw new Failure(
    "not-ready",
    `${target.file.name}: the response to ${endpoint} has the Content-Encoding ${JSON.stringify(excerpt(unknown))}, expected gzip, deflate, br, or with Node.js 22.15 or later zstd: set \`accept-encoding: gzip\` in the headers of the request`,
  );
}
