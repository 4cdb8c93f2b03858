/** Finds writes whose amount or row count differs from what an equal request wrote. */

import type { Tally } from "../../../model/run/tally.ts";
import { lineFor, rowWordsOf, type TableRules, writeOf } from "../../../model/run/writes.ts";
import { isOfOwnRows } from "./measures.ts";
import type { Footprint, Part } from "./roles.ts";
import { offsetRowsOf, unusualRowsOf } from "./row-states.ts";
import { hasRow } from "./row-writes.ts";
import { amountOf, isNear } from "./standard.ts";
import type { WrittenUse } from "./written-uses.ts";

/**
 * Extra whole copies or missing rows are harm if the write is a proven effect. Any other difference may be a discount
 * or a bonus, so it is harm only with `tables.count`.
 */
export function otherAmountAt(part: Part, use: WrittenUse, footprint: Footprint, rules: TableRules): readonly Tally[] {
  const difference = isSimple(part, use, footprint) ? differenceAt(part, use) : null;
  if (difference === null || part.traits.has("shared-file")) return [];
  const { what, expected, found, isWhole } = difference;
  const share = found / expected;
  return [
    {
      source: "table",
      site: part.name,
      least: share > 1 ? Math.max(2, Math.floor(share)) : 0,
      most: share > 1 ? Infinity : 0,
      isProof: part.isCounted || (isWhole && part.role === "effect" && !part.isGuessed && !use.mayHaveFailed),
      isMain: false,
      isOtherAmount: true,
      ...(part.traits.has("late") && { isLate: true }),
      amounts: { what, expected: String(expected), found: String(found) },
      permit: lineFor("sometimes", rules, part.name),
    },
  ];
}

/**
 * Whether this is exactly one acknowledged execution of the default request. Rows from a failed attempt would add their
 * own line items and sums.
 */
function isSimple(part: Part, use: WrittenUse, { main, parts }: Footprint): boolean {
  if (!use.isComparable || use.hasRival || use.due.length !== 1 || hasRow(use)) return false;
  if ((part.isPerAttempt && use.attempts.length > 1) || part.isRestless) return false;
  const own = isOfOwnRows(part, parts)
    ? parts.filter(({ kind, table }) => kind === "rows" && table === part.table)
    : [];
  return [...own, ...(main?.kind === "rows" && main !== part ? [main] : [])].every(
    (rows) => rows.unit === null || amountOf(rows, writeOf(rows, use.writes)) <= rows.unit,
  );
}

/**
 * Whether the operation may have a row that records a failure or a reversal. A default request without a fault needs
 * neither.
 */
function mayHaveFailedRow({ isDisturbed, attempts }: WrittenUse): boolean {
  return isDisturbed || attempts.some(({ attempt }) => attempt.payload.kind !== "original");
}

function differenceAt(part: Part, use: WrittenUse) {
  const { name, kind, unit, copied } = part;
  const write = writeOf(part, use.writes);
  const [, rows] = rowWordsOf(part.table);
  const booking = part.bookings?.get(use);
  // Some transactions may be unattributed. Those are counted by time window instead.
  const isPartOfIt = part.bookings !== null && (write?.commits ?? 0) < part.commits;
  const found = booking?.odd ?? (write === undefined || isPartOfIt ? null : amountOf(part, write));
  if (unit === null || found === null) return null;
  if (isNear(found, unit)) {
    const amount = write?.amount;
    if (copied === null || amount === undefined || write?.commits !== part.commits || isNear(amount, copied))
      return null;
    return { what: `the amount in the ${rows} of ${name}`, expected: copied, found: amount, isWhole: false };
  }
  const isMultiple = found / unit > 1 && isNear(Math.round(found / unit), found / unit);
  if (kind === "sum")
    return { what: `the change to ${name}`, expected: unit, found, isWhole: isMultiple && booking === undefined };
  const hasUnusual = unusualRowsOf(part, write) > 0;
  const standing = found - unusualRowsOf(part, write) - offsetRowsOf(part, write);
  // Never a proof by itself, because a refund in a ledger looks like a failure entry in a log.
  if (use.isAcceptedAfterDecline && offsetRowsOf(part, write) > 0 && standing < unit) {
    const what = `the number of usual ${rows} in ${name} minus the ${rows} that follow a decline`;
    return { what, expected: unit, found: standing, isWhole: false };
  }
  if (hasUnusual && found > unit && mayHaveFailedRow(use)) return null;
  const areCopies = isMultiple && !hasUnusual && copied !== null && isNear(write?.amount ?? 0, (copied * found) / unit);
  const isWhole = kind === "rows" && (found < unit || areCopies);
  return {
    what: `the number of ${rows} ${kind === "rows" ? "in" : "changed in"} ${name}`,
    expected: unit,
    found,
    isWhole,
  };
}
