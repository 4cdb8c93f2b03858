/** Finds lost messages. A sender never redelivers an acknowledged message, so the receiver must not lose its effect. */
import type { History } from "../../../model/run/history.ts";
import { type Invariant, unnamed, type Violation } from "../../../model/run/invariant.ts";
import { isSuccess, name } from "../../../model/run/responses.ts";
import { groupsByKey } from "../evidence/keys/key-group.ts";
import { acknowledgedEffectExists } from "./acknowledged-effect-exists.ts";

export const acknowledgedMessageHasItsEffect = {
  id: "acknowledged-message-has-its-effect",
  level: "must",
  statement: "If the receiver acknowledged a message, the message took effect",

  check(history: History) {
    if (!history.run.isReceiver) return unnamed("deliveries");
    const verdict = acknowledgedEffectExists.check(history);
    if (verdict.result !== "fail") return verdict;
    const [first, ...others] = verdict.violations;
    const explained = (one: Violation): Violation => withOtherEndpoint(history, one);
    return { ...verdict, violations: [explained(first), ...others.map(explained)] as const };
  },
} as const satisfies Invariant;

/**
 * Adds the delivery to another endpoint that acknowledged the id first, because the loss cannot be reproduced without
 * it.
 */
function withOtherEndpoint(history: History, lost: Violation): Violation {
  const [first, second] = groupsByKey(history).get(lost.key ?? "") ?? [];
  if (first === undefined || second === undefined || first.endpoint === second.endpoint) return lost;
  const earlier = first.attempts.find((one) => isSuccess(history, one));
  if (earlier === undefined || lost.attempts.every((id) => id === earlier.attempt.id)) return lost;
  return {
    ...lost,
    message: `${lost.message}; ${name(earlier)} had delivered the same id to another endpoint, ${earlier.attempt.request.path}`,
    attempts: [...new Set([earlier.attempt.id, ...lost.attempts])],
    permit: "contract.scope: { endpoint: [shared] }",
  };
}
