/** Checks that a message which can never be processed (a poison message) does not block the valid messages after it. */

import { weighed } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import { type Invariant, unnamed, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isSuccess, name } from "../../../model/run/responses.ts";
import { isPoison } from "../../../model/target/delivery.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";
import { describe } from "../../../model/target/operation.ts";
import { CAUSED_BY_THE_RUN, type Explanation, explanationOf } from "../evidence/excuses/explanation.ts";

const ACCEPTED: readonly Explanation[] = [...CAUSED_BY_THE_RUN, "slow-machine", "throttled", "credentials"];
const NO_POISON = "no always-failing message was sent";
const NO_OTHER =
  "no message after the always-failing one was acknowledged, but a fault or another cause can explain that";

export const poisonDoesNotBlock = {
  id: "poison-does-not-block",
  level: "must",
  statement: "A message that always fails does not block other messages",

  check(history: History) {
    if (!history.run.isReceiver) return unnamed("deliveries");
    const poison = history.attempts.find(isPoison);
    const violations: Violation[] = [];
    let checked = 0;
    for (const { attempts } of poison === undefined ? [] : history.operations) {
      const [first] = attempts;
      if (poison === undefined || first === undefined || isPoison(first) || first.invokedAt < poison.invokedAt)
        continue;
      const isProcessed = attempts.some((one) => isSuccess(history, one));
      if (!isProcessed && attempts.some((one) => isExcused(history, one))) continue;
      checked += 1;
      if (!isProcessed) violations.push(accuse(poison, attempts));
    }
    return verdictOf(checked, violations, poison === undefined ? NO_POISON : NO_OTHER);
  },
} as const satisfies Invariant;

function isExcused(history: History, recorded: Recorded): boolean {
  if (explanationOf(history, recorded, ACCEPTED) !== null) return true;
  // Excuses a message that was still being processed when the run ended. If all poison messages had finished, it may
  // only be slow.
  const isDone = ({ outcome }: Recorded): boolean => outcome.kind === "responded" && meantStatus(outcome) < 500;
  return !Number.isFinite(recorded.completedAt) && history.attempts.filter(isPoison).every(isDone);
}

function accuse(poison: Recorded, attempts: readonly Recorded[]): Violation {
  const last = attempts.at(-1) ?? poison;
  return violation([poison, ...attempts], {
    ...weighed("blocked-message"),
    message: `${name(last)} was never acknowledged while ${name(poison)}, which cannot be processed, was delivered again and again`,
    expected: "an acknowledgement",
    actual: describe(last.outcome),
  });
}
