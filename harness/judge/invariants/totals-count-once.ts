/** A ledger can have one row while a stock or a balance changes with every delivery. */

import type { PlainTotals } from "../../model/run/event.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import {
  type Invariant,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
  withoutBooks,
} from "../../model/run/invariant.ts";
import { requestWithoutNames } from "../../model/target/operation.ts";
import { isSuccess, name } from "../evidence/answers.ts";
import { promisesEffect } from "../evidence/jobs.ts";
import { type ReferenceUse, rememberedReferences } from "../evidence/reference-use.ts";

const NAMED_MAX = 8;

export const totalsCountOnce = {
  id: "totals-count-once",
  level: "must",
  statement: "What an operation adds to a total is the same after one delivery and after many",

  check(history: History) {
    if (!history.totals.known) return withoutBooks(history.totals);
    const totals = history.totals.value;
    const violations: Violation[] = [];
    let checked = 0;
    for (const use of rememberedReferences(history)) {
      const plain = plainTotalsOf(history, use);
      if (plain === null) continue;
      const [column, expected] = differing(history, use, plain, totals.get(use.reference)?.columns ?? {}) ?? [];
      const isSingle = use.attempts.length === 1;
      if (column === undefined || expected === undefined) {
        if (!isSingle) checked += 1;
        continue;
      }
      const found = totals.get(use.reference)?.columns[column] || "none";
      if (isSingle) return runningTotal(use, column, expected, found);
      checked += 1;
      violations.push(accuse(use, column, expected, found));
    }
    return verdictOf(checked, violations, "no operation with a known total was delivered more than once");
  },
} as const satisfies Invariant;

/** Null if the operation was not sent as the first plain request was, so that it may add up to something else. */
function plainTotalsOf(history: History, { operations, attempts }: ReferenceUse): PlainTotals["columns"] | null {
  const [first] = attempts;
  if (first === undefined || operations.length > 1) return null;
  const { totals } = history.run.endpoints[first.attempt.endpoint] ?? {};
  const isPlain = operations.every(({ kinds }) =>
    kinds.every(
      (kind) =>
        kind.payload.kind === "spelling" ||
        (kind.payload.kind === "original" && requestWithoutNames(kind) === totals?.request),
    ),
  );
  return totals !== undefined && isPlain ? totals.columns : null;
}

/** The first column with another value, and the value of a single delivery. */
function differing(
  history: History,
  { attempts }: ReferenceUse,
  plain: PlainTotals["columns"],
  found: PlainTotals["columns"],
): readonly [column: string, expected: string] | null {
  const isAcknowledged = attempts.some((one) => isSuccess(history, one) && promisesEffect(history, one));
  const other = Object.entries(plain).find(([column, expected]) => {
    const value = found[column] ?? "";
    // Where even a plain request has no total, it may have come too late to be read.
    if (isNothing(expected) || isSame(value, expected)) return false;
    return isAcknowledged || !isNothing(value);
  });
  return other ?? null;
}

function isNothing(value: string): boolean {
  return value === "" || Number(value) === 0;
}

/** Databases write one number in several ways, and may add floating-point numbers in another order. */
function isSame(one: string, other: string): boolean {
  if (one === other) return true;
  const [first, second] = [Number(one), Number(other)];
  return one !== "" && other !== "" && Math.abs(first - second) <= Math.abs(first) * 1e-9;
}

function runningTotal({ reference }: ReferenceUse, column: string, expected: string, found: string): Verdict {
  return {
    result: "inconclusive",
    reason: `${column} of ${reference} is ${found} after a single attempt, and that of the first plain request is ${expected}: \`totals\` must show what each operation adds up to by itself, not a running total`,
  };
}

function accuse({ reference, attempts }: ReferenceUse, column: string, expected: string, found: string): Violation {
  const named: readonly Recorded[] = attempts.slice(0, NAMED_MAX);
  return violation(attempts, {
    harm: isNothing(found) || found === "none" ? "lost" : "twice",
    message: `${column} of ${reference} is ${found} after ${attempts.length} attempts, and ${expected} after a single one: ${named.map(name).join(", ")}`,
    expected: `${column}: ${expected}`,
    actual: `${column}: ${found}`,
  });
}
