/** Formats a failed calibration request and its response for error messages. */
import { lossInWords } from "../../../http/burst/send-once.ts";
import { type Attempt, excerpt, type Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { Stage } from "../stage.ts";

export function outcomeWords({ secrets, timeoutMs }: Stage, outcome: Outcome): string {
  if (outcome.kind !== "responded") return lossInWords(outcome, timeoutMs);
  return `${outcome.status} with ${excerpt(redacted(outcome.body.text, secrets)) || "an empty body"}`;
}

export function requestLine({ request: { method, path, body } }: Attempt): string {
  return `\n  the request was: ${method} ${path} ${excerpt(body) || "without a body"}`;
}
