/**
 * Checks that a final refusal is correct. The client concludes from it that nothing took effect, and that its request
 * was invalid.
 */

import type { History } from "../../../model/run/history.ts";
import {
  excusedSkip,
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { isConflict, name } from "../../../model/run/responses.ts";
import type { ViolationKind } from "../../../model/run/violation-kind.ts";
import { errorCodeOf } from "../../../model/target/error-code.ts";
import { excerpt } from "../../../model/target/operation.ts";
import { validOperations } from "../evidence/responses/final-refusal.ts";
import { finalThrottles, throttleViolation } from "../ledger/call-throttles.ts";
import { type FalseRefusal, falseRefusals } from "../ledger/false-refusals.ts";
import { foundText } from "../ledger/words.ts";

const KINDS: Readonly<Record<FalseRefusal["extent"], ViolationKind>> = {
  acknowledged: "refused-after-success",
  whole: "refused-despite-effect",
  part: "refused-after-partial-effect",
  nothing: "valid-request-refused",
  unknown: "valid-request-refused",
};

export const refusalIsTrue = {
  id: "refusal-is-true",
  level: "must",
  statement: "A valid request is never refused permanently after it took effect, or because an earlier attempt failed",

  check(history: History) {
    const { effects, run } = history;
    if (run.isReceiver) return excusedSkip("the sender of a message retries after any refusal, so no refusal is final");
    if (!effects.known && !effects.absent) return withoutGroundTruth(effects);
    const throttles = finalThrottles(history);
    const others = falseRefusals(history).filter(({ entry }) => !throttles.some(({ use }) => use === entry.use));
    const violations = [
      ...throttles.map((found) => throttleViolation(history, found)),
      ...others.map((found) => accuse(history, found)),
    ];
    const retried = validOperations(history).filter(({ attempts }) => attempts.length > 1);
    return verdictOf(Math.max(retried.length, violations.length), violations, "no valid request was sent twice");
  },
} as const satisfies Invariant;

function accuse({ contract }: History, found: FalseRefusal): Violation {
  const { earlier, refusal, extent, harm } = found;
  const { outcome } = refusal;
  const code = isConflict(contract, refusal) ? errorCodeOf(outcome) : null;
  return violation([...(earlier === null ? [] : [earlier]), refusal], {
    kind: KINDS[extent],
    harm,
    message: messageOf(found),
    expected: "a success, or a response that tells the client to retry",
    actual: `${outcome.status} ${excerpt(outcome.body.text)}`,
    ...(code !== null && { permit: `contract.inFlight.answers: [${JSON.stringify(code)}]` }),
  });
}

function messageOf({ entry: { use, tallies }, earlier, refusal, extent }: FalseRefusal): string {
  const { reference } = use;
  const found = tallies
    .filter(({ isProof }) => isProof)
    .map(foundText)
    .join(", ");
  const refused = `${name(refusal)} got a final refusal for ${reference}`;
  const after = earlier === null ? refused : `${refused} after ${name(earlier)}`;
  switch (extent) {
    case "acknowledged":
      return `${refused}, but the same request succeeded${earlier === null ? "" : ` in ${name(earlier)}`}`;
    case "whole":
      return `${after}, but the operation took effect (${found})`;
    case "part":
      return `${after}, and only a part of the operation took effect (${found})`;
    case "nothing":
      return `${after}, although the request is valid and has not taken effect (${found})`;
    case "unknown":
      return `${after}, although the request is valid`;
  }
}
