/**
 * Computes the expected total when a load test varies the amounts. A sample request gives the total for the first data
 * row. For other rows, the total is constant or linear in one of the row's numbers. The operations that were sent once
 * show which.
 */

import { grouped } from "../../../core/grouped.ts";
import type { History, OperationRecord } from "../../../model/run/history.ts";
import { isSuccess } from "../../../model/run/responses.ts";
import { TOTAL_DIGITS, TOTAL_TOLERANCE } from "../../../model/run/tolerances.ts";
import type { RowAmounts } from "../../../model/target/operation.ts";
import { oncePerHistory } from "../evidence/once.ts";

export interface VariedTotal {
  readonly expected: string;
  /** False if no formula fits the totals of the other operations. A difference from `expected` then proves nothing. */
  readonly isKnown: boolean;
}

/** The total changes by `slope` per unit of the row's amount at the index `number`. */
interface Rule {
  readonly number: number;
  readonly slope: number;
}

interface Point {
  readonly row: RowAmounts;
  readonly total: string;
  readonly isSentOnce: boolean;
}

export function variedTotal(history: History, endpoint: string, column: string, row: RowAmounts): VariedTotal {
  const plain = history.run.endpoints[endpoint]?.totals?.columns[column] ?? "";
  const rule = rulesOf(history).get(endpoint)?.get(column) ?? null;
  return { expected: rule === null ? plain : expectedBy(rule, plain, row), isKnown: rule !== null };
}

export function isSameTotal(one: string, other: string): boolean {
  if (one === other) return true;
  // Compares numerically with a tolerance, because databases format numbers differently and may sum floats in another
  // order.
  const [first, second] = [Number(one), Number(other)];
  return one !== "" && other !== "" && Math.abs(first - second) <= Math.abs(first) * TOTAL_TOLERANCE;
}

/** The rule for each endpoint and column. */
const rulesOf = oncePerHistory((history): ReadonlyMap<string, ReadonlyMap<string, Rule | null>> => {
  const acknowledged = history.operations.filter(({ attempts }) => attempts.some((one) => isSuccess(history, one)));
  const byEndpoint = grouped(acknowledged, ({ attempts }) => attempts[0]?.attempt.endpoint ?? "");
  return new Map(
    [...byEndpoint].map(([endpoint, own]) => {
      const columns = Object.entries(history.run.endpoints[endpoint]?.totals?.columns ?? {});
      return [endpoint, new Map(columns.map(([name, plain]) => [name, ruleOf(plain, pointsOf(history, own, name))]))];
    }),
  );
});

function pointsOf({ totals }: History, operations: readonly OperationRecord[], column: string): readonly Point[] {
  return operations.flatMap(({ reference, attempts }) => {
    const payload = attempts[0]?.attempt.payload;
    const total = totals.known ? totals.value.get(reference)?.columns[column] : undefined;
    if (payload?.kind !== "original" || payload.row === undefined || total === undefined) return [];
    return { row: payload.row, total, isSentOnce: attempts.length === 1 };
  });
}

/** Among the rules that fit every operation that was sent once, picks the one that fits the most operations overall. */
function ruleOf(plain: string, points: readonly Point[]): Rule | null {
  const rules = (points[0]?.row.first ?? []).flatMap((first, number): Rule[] => {
    const other = points.find(({ row, isSentOnce }) => isSentOnce && row.amounts[number] !== first);
    const measured = (Number(other?.total) - Number(plain)) / (Number(other?.row.amounts[number]) - first);
    return [Number(plain) / first, measured].filter(Number.isFinite).map((slope) => ({ number, slope }));
  });
  const scored = [{ number: 0, slope: 0 }, ...rules].flatMap((rule) => {
    const odd = points.filter(({ row, total }) => !isSameTotal(total, expectedBy(rule, plain, row)));
    const isShown = odd.length < points.length || points.every(({ row }) => `${row.amounts}` === `${row.first}`);
    return isShown && !odd.some(({ isSentOnce }) => isSentOnce) ? { rule, odd: odd.length } : [];
  });
  return scored.toSorted((one, other) => one.odd - other.odd)[0]?.rule ?? null;
}

function expectedBy({ number, slope }: Rule, plain: string, { amounts, first }: RowAmounts): string {
  if (slope === 0) return plain;
  const change = slope * ((amounts[number] ?? 0) - (first[number] ?? 0));
  const total = Number(plain) + change;
  return Math.abs(total) < Math.abs(change) * 10 ** -TOTAL_DIGITS
    ? "0"
    : String(Number(total.toPrecision(TOTAL_DIGITS)));
}
