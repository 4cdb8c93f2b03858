/** Finds a request's amount in the rows that it writes, without needing a second request with a different amount. */
import { grouped } from "../../../core/grouped.ts";
import { AMOUNT_MIN, SCALE_TOLERANCE } from "../../../model/run/tolerances.ts";
import { type Attempt, requestWithoutNames } from "../../../model/target/operation.ts";
import { numberOf } from "../../../service/stores/changes/cell-values.ts";
import type { OwnedChange } from "../../../service/stores/changes/change-log.ts";

export type AmountColumns = ReadonlyMap<string, readonly string[]>;

interface Sent {
  readonly kind: string;
  readonly attempt: Attempt;
  readonly changes: readonly OwnedChange[];
}

/** Matches a number that is a whole value in JSON or a form, and not part of an id or a date. */
const NUMBER = /(?<=":\s*"?|=)\d+(?:\.\d+)?(?=["\s,}&]|$)/g;
const CENTS = 100;

/**
 * Whether `change` equals an amount in the request, in whole units or in cents. Small changes could be counters and are
 * excluded, except decreases of more than 1. The JSON in `setup` is searched too, because a request that pays an
 * invoice has no amount itself.
 */
export function isAmountOf(attempt: Attempt, change: number, setup = ""): boolean {
  const size = Math.abs(change);
  if (size < AMOUNT_MIN && change >= -1) return false;
  return (`${requestWithoutNames(attempt)} ${setup}`.match(NUMBER) ?? []).some((text) =>
    [1, text.includes(".") ? CENTS : 1 / CENTS].some((scale) => isSame(size, Number(text) * scale)),
  );
}

/** Finds the columns in which the new rows of all plain samples contain a number from their request. */
export function amountColumnsIn(samples: readonly Sent[]): AmountColumns {
  const plain = samples.filter(({ kind }) => kind === "once");
  const cells = plain.flatMap(({ attempt, changes }) =>
    changes.flatMap(({ change: { kind, table, after } }) =>
      Object.entries(kind === "insert" ? (after ?? {}) : {}).map(([column, text]) => ({
        table: table.name,
        column,
        endpoint: attempt.endpoint,
        size: Math.abs(numberOf(text) ?? 0),
        attempt,
      })),
    ),
  );
  const copies = [
    ...grouped(cells, ({ table, column, endpoint }) => `${table}\0${column}\0${endpoint}`).values(),
  ].filter(
    (same) =>
      same.length > 1 && same.every(({ size }) => size === same[0].size) && isAmountOf(same[0].attempt, same[0].size),
  );
  const byTable = grouped(copies, ([{ table }]) => table);
  return new Map([...byTable].map(([table, all]) => [table, [...new Set(all.map(([{ column }]) => column))]]));
}

function isSame(one: number, other: number): boolean {
  return Math.abs(one / other - 1) < SCALE_TOLERANCE;
}
