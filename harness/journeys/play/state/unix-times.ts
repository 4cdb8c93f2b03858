/**
 * Decides whether a number is a Unix time or a large amount. Both may have 10 or 13 digits, so it checks the column.
 */

import { DAY_MS } from "../../../core/duration.ts";
import { snakeCased } from "../../../core/snake-cased.ts";
import { isNumeric, type StateChange } from "../../../model/run/state-changes.ts";
import { isNamedAsQuantity } from "../../../model/run/usual-names.ts";
import { epochMsOf, WHOLE_TIME } from "../../../model/text/dates.ts";
import { type ChangedRow, type Checkpoint, tablesIn } from "./checkpoint.ts";

const OF_TIME =
  /(^|[_/.])(at|ts|until|since|epoch|expires|expiry|deadline|(pub)?date|(date|unix)?time|timestamp)(_(ms|millis|utc|unix))?$/;
const OF_MONEY = /(^|[_/.])(amount|balance|total|price|cents)$/;
/** How many stored rows to search for a value near the current time, which shows that a column holds times. */
const ROWS_MAX = 20;

/** Whether the number is an amount of money, even if it happens to equal the current Unix time. */
export function isMoney(column: string, value: string): boolean {
  return isNumeric(value) && OF_MONEY.test(snakeCased(column));
}

/**
 * Whether a number is a Unix time. Its column must have a name such as `expires_at`, or hold a value that is within one
 * day of the time at which the checkpoint `before` was taken.
 */
export function isUnixTime(row: ChangedRow, column: string, value: string, before: Checkpoint): boolean {
  if (!hasTimeForm(value) || isMoney(column, value)) return false;
  if (OF_TIME.test(snakeCased(column))) return true;
  if (isNamedAsQuantity(column)) return false;
  const rows = [row.before, row.after];
  for (const one of tablesIn(before).get(row.place)?.rows.values() ?? []) if (rows.push(one) > ROWS_MAX) break;
  const isNow = (one: string): boolean => hasTimeForm(one) && Math.abs(epochMsOf(one) - before.atMs) < DAY_MS;
  return rows.some((one) => isNow(one?.[column] ?? ""));
}

/**
 * Formats a Unix time as an ISO timestamp. It does not round to days, so that a subscription that was extended twice
 * differs from one that was extended once.
 */
export function unixTimeInWords(value: string): string {
  return `<${new Date(epochMsOf(value)).toISOString().replace(".000", "")}>`;
}

export function setsFarTime({ changes }: { readonly changes: readonly StateChange[] }): boolean {
  return changes.some(({ cells }) => Object.values(cells).some((one) => /^<\d{4}-.*Z>$/.test(one ?? "")));
}

function hasTimeForm(value: string): boolean {
  return isNumeric(value) && WHOLE_TIME.test(value);
}
