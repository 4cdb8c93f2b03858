/** Suggests a fix for a repeat that ignores a status or flag which the first request has set. */

import type { Recorded } from "../../../model/run/history.ts";
import { type StateDifference, siteOfDifference, valueInWords } from "../../../model/run/state-changes.ts";
import { whereClauseOf } from "../../../model/text/sql.ts";
import { type Deed, isAt, isChange, isLasting, isStatement, mark, note } from "../../../report/trace/timeline.ts";
import type { Mark } from "../../judge/roles/ignored-mark.ts";
import type { Repair } from "./seen.ts";

export function markRepair(
  deeds: readonly Deed[],
  [, repeat]: readonly Recorded[],
  marked: Mark,
  again: StateDifference,
): Pick<Repair, "title" | "text" | "notes"> {
  const site = siteOfDifference(marked);
  const isLate = ({ step }: Deed): boolean => step.at >= (repeat?.invokedAt ?? 0);
  const updates = writesOf(marked, deeds);
  const first = updates.find(isLasting);
  const unchanged = updates.find((one) => isLate(one) && !isChange(one));
  // An update that changed no row counts as a status check only if its `where` clause names the status column.
  // The row count alone proves nothing, because MySQL also reports zero rows if the new value equals the old one.
  const guard = unchanged && mentions(unchanged, marked.column, whereClauseOf) ? unchanged : undefined;
  const effect = writesOf(again, deeds).findLast((one) => isLate(one) && isLasting(one));
  const notes = [
    first && note(first.step, () => `this sets ${site}`),
    guard && note(guard.step, () => "this changes no row, but the request goes on"),
    effect && mark(effect.step, () => "the repeat has its effect again"),
  ].flatMap((one) => one ?? []);
  const isAtomic =
    first?.end !== undefined && writesOf(again, deeds).some((one) => isStatement(one) && one.end === first.end);
  const work =
    again.change.kind === "call"
      ? "Queue the call in the same transaction, or give it a key that names this row."
      : `Write ${again.change.place} in the same transaction.`;
  const check = guard
    ? "Check the row count of that update before the work. If it is 0, respond without the work."
    : `Begin with an update that requires ${site} to be ${valueInWords(marked.expected)}. If it changes no row, respond without the work.`;
  return {
    title: `do the work only if this request has changed ${site}`,
    text: isAtomic ? check : `${check} ${work}`,
    notes,
  };
}

/** Finds the statements that made this change, preferring those that name the column. */
function writesOf({ change, column = "" }: StateDifference, deeds: readonly Deed[]): readonly Deed[] {
  const there = deeds.filter((one) => isAt(one, [change.place]));
  const named = there.filter((one) => column !== "" && mentions(one, column, (text) => text.replace(/ where .*/, "")));
  return named.length > 0 ? named : there;
}

function mentions(deed: Deed, column: string, partOf: (text: string) => string): boolean {
  return isStatement(deed) && partOf(deed.step.text).toLowerCase().split(/\W+/).includes(column.toLowerCase());
}
