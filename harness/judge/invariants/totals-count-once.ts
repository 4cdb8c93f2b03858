/** A ledger can have one row while a stock or a balance changes with every delivery. */

import { counted } from "../../core/counted.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import {
  type Invariant,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../model/run/invariant.ts";
import type { Harm } from "../../model/target/harm.ts";
import { type ReferenceUse, rememberedReferences } from "../evidence/reference-use.ts";
import { name } from "../evidence/responses.ts";
import { totalsOf, type WrongTotal, wrongTotalOf } from "../evidence/totals.ts";

const NAMED_MAX = 8;

export const totalsCountOnce = {
  id: "totals-count-once",
  level: "must",
  statement: "An operation changes a total, such as a balance, only once, however often it is sent",

  check(history: History) {
    const { totals, footprints } = history;
    if (!totals.known && !(totals.absent && footprints)) return withoutGroundTruth(totals);
    const violations: Violation[] = [];
    let checked = 0;
    for (const use of rememberedReferences(history)) {
      const wrong = wrongTotalOf(history, use);
      if (wrong?.harm === null) return runningTotal(use, wrong);
      if (wrong !== null) violations.push(accuse(use, wrong, wrong.harm));
      if (wrong !== null || (use.attempts.length > 1 && totalsOf(history, use) !== null)) checked += 1;
    }
    if (checked === 0 && !totals.known) return withoutGroundTruth(totals);
    return verdictOf(checked, violations, "no operation with a known total was delivered more than once");
  },
} as const satisfies Invariant;

function runningTotal({ reference }: ReferenceUse, { column, expected, found }: WrongTotal): Verdict {
  return {
    result: "inconclusive",
    reason:
      `${column} of ${reference} is ${found} after a single attempt, but ${expected} for the first sample request: ` +
      "`totals` must return the sum of each single operation, not a running total",
  };
}

function accuse({ reference, attempts }: ReferenceUse, wrong: WrongTotal, harm: Harm): Violation {
  const { column, expected, found, permit } = wrong;
  const named: readonly Recorded[] = attempts.slice(0, NAMED_MAX);
  return violation(attempts, {
    harm,
    kind: "wrong-total",
    message:
      `${column} of ${reference} is ${found} after ${counted(attempts.length, "attempt")}, but ${expected} after a ` +
      `single attempt: ${named.map(name).join(", ")}`,
    expected: `${column}: ${expected}`,
    actual: `${column}: ${found}`,
    ...(permit && { permit }),
  });
}
