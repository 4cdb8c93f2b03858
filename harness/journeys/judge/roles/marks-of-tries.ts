/** Recognizes what a further try leaves beside the row of its key or job: a higher count, or an audit row. */
import type { RouteGroup } from "../../../model/run/route-group.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import { isBookkeeping, isNamedAsRecord } from "./names.ts";
import { hasClearQuantity } from "./quantities.ts";

/** A count of tries begins at 0 or 1. A version counts each update, so even one clean request takes it further. */
export function isHigherCount({ column, actual, expected }: StateDifference & { side: "other" }): boolean {
  const [usual, most] = isBookkeeping(column) ? [/^\d?$/, /^\d\d?$/] : [/^[01]?$/, /^\d$/];
  return most.test(actual ?? "") && usual.test(expected ?? "") && Number(actual) > Number(expected);
}

/**
 * Whether the row only says that a table of keys or jobs has changed, as an audit trigger does.
 * The service never reads the row, and the table that it names is compared itself.
 */
export function isAuditOfTry(group: RouteGroup, difference: StateDifference): boolean {
  const { place, cells } = difference.change;
  const { holdsKey, polled } = group.facts.evidence;
  const namesTable = [...holdsKey, ...polled].some((table) => table !== place && Object.values(cells).includes(table));
  return (
    namesTable && group.facts.unread.includes(place) && isNamedAsRecord(place) && !hasClearQuantity(group, difference)
  );
}
