/** Why the selection of routes, or what the test leaves out, prevents a pass. */

import { counted } from "../../core/counted.ts";
import type { RunHistory } from "../../model/run/history.ts";
import { newRouteReasons } from "./new-routes.ts";
import { unrunWriteReasons } from "./unrun-writes.ts";

/** Whether `--since` left no route to test. The history then needs no trial. */
export function selectsNoRoute({ selections, ending, damage }: RunHistory): boolean {
  return ending === "done" && damage.length === 0 && selections?.every(({ withoutRoute }) => withoutRoute) === true;
}

export function selectionReasons(history: RunHistory): readonly string[] {
  const obstacles = (history.selections ?? []).flatMap(({ withoutRoute = [] }) => withoutRoute);
  return [
    ...obstacles.filter((one) => !history.against?.reasons.includes(one)),
    ...unfinishedReasons(history),
    ...newRouteReasons(history),
    ...unrunWriteReasons(history),
  ];
}

/** With `--since`, an unchanged route that did not finish its repeat or first pass prevents a pass: it might fail. */
function unfinishedReasons({ selections = [] }: RunHistory): readonly string[] {
  const routes = new Set(selections.flatMap(({ unfinished = [] }) => unfinished));
  const trials = selections.some(({ selection }) => selection.firstPass?.length) ? "first pass" : "repeat";
  return routes.size > 0 ? [`the run ended before the ${trials} of ${counted(routes.size, "unchanged route")}`] : [];
}
