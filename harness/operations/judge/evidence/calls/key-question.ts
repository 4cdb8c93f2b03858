/**
 * Builds the question for the user about a call that was repeated with the same idempotency key, if the target file
 * does not say whether the provider honours keys.
 */
import type { Question } from "../../../../model/run/footprint.ts";
import { keyLines, type OutboundCall, siteOf } from "../../../../model/run/outbound.ts";

/** Only the user knows whether the real provider would have executed the call once or twice. */
export function keyQuestion(who: string, call: Pick<OutboundCall, "dependency" | "route">): Question {
  const { honoured, ignored } = keyLines(call.dependency);
  return {
    name: siteOf(call),
    harms: ["twice"],
    message: `${who} repeated ${siteOf(call)} with the same Idempotency-Key`,
    choices: [
      { when: `if ${call.dependency} honours that key`, line: honoured },
      { when: "if it does not", line: ignored },
    ],
  };
}
