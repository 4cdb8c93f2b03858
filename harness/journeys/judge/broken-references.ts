/**
 * Finds the columns that name a new row in the baseline, and name no such row in the trial.
 * Generated ids are masked, so the cells themselves look equal.
 */

import { grouped } from "../../core/grouped.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { Changes, StateDifference } from "../../model/run/state-changes.ts";
import { isListedIn, varyingIn } from "./differences.ts";
import { isOfEachTry } from "./right-ends.ts";

export function brokenReferences(group: RouteGroup, trial: RouteTrial, clean: RouteTrial): readonly StateDifference[] {
  const [actual, varying] = [trial.end.changes, varyingIn(group, trial)];
  const expected = clean.end.changes;
  const cells = expected.flatMap((change) => Object.keys(change.refs ?? {}).map((column) => ({ change, column })));
  return [...grouped(cells, ({ change, column }) => `${change.place}.${column}`)].flatMap(
    ([site, [{ change, column }]]): StateDifference | [] => {
      // Any other cell is compared by its value. A small number may also equal an id by chance.
      const isMasked =
        varying[site] === "value" || (varying[site] === undefined && /^[[<]/.test(change.cells[column] ?? ""));
      const rowsIn = (all: Changes): Changes =>
        all.filter((one) => one.place === change.place && one.cells[column] != null);
      const [ours, theirs] = [rowsIn(actual), rowsIn(expected)];
      if (!isMasked || varying[change.place] === "write" || ours.length !== theirs.length) return [];
      const [named, usual] = [namedBy(ours, column), namedBy(theirs, column)];
      if (![...usual].every(([table, { length }]) => (named.get(table)?.length ?? 0) < length)) return [];
      // A missing row is a difference of its own, and a log of attempts has no objects.
      const table = [...usual.keys()].find((place) => {
        const [made = [], due = []] = [actual, expected].map((all) => all.filter((one) => one.place === place));
        const write = due[0] && ({ change: due[0], side: "extra" } as const);
        return (
          write && made.length >= due.length && !isOfEachTry(group, place) && !isListedIn(group.rules.ignore, write)
        );
      });
      const dangling = ours.find(({ refs }) => refs?.[column] === undefined);
      const wrong = dangling ?? ours.at(-1);
      if (table === undefined || wrong === undefined) return [];
      return {
        change: wrong,
        side: "other",
        column,
        refersTo: table,
        actual: `<the id of ${dangling ? "no" : "another"} new row>`,
        expected: `<the id of its row in ${table}>`,
      };
    },
  );
}

/** The different rows that a column names, by their table. */
function namedBy(rows: Changes, column: string) {
  return grouped([...new Set(rows.flatMap(({ refs }) => refs?.[column] ?? []))], (name) => name.replace(/#\d+$/, ""));
}
