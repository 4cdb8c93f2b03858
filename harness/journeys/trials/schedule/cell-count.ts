/** Measures the progress of a run as the number of finished and remaining scorecard cells. */

import { grouped } from "../../../core/grouped.ts";
import type { CellCount } from "../../../model/run/progress.ts";
import { SITUATION_IDS } from "../../../model/run/scorecard.ts";
import type { JourneyRoute } from "../journey-route.ts";
import type { Agenda } from "./agenda.ts";
import type { JourneyRun } from "./journey-run.ts";

/** Environments also spend time between their turns: they take routes, wait for late writes, and wait for each other. */
const WITH_WAITS = 1.25;

/** Counts the scorecard cells. A cell is done when every request of its route has finished the list of that column. */
export function cellCountOf({ listed, begun, agenda }: JourneyRun): CellCount {
  const isTested = ({ run }: JourneyRoute) => run.facts.answer !== "untested" && !agenda.unrecoverable.has(run.name);
  const tested = listed.filter(isTested);
  const rows = [...grouped(tested, ({ request }) => request.route).values()];
  const open = rows.map((row) =>
    SITUATION_IDS.filter((situation) =>
      row
        .map(({ run }) => agenda.listOf(run.name))
        .some((list) => list.openIn(situation).some((one) => list.needs(one))),
    ),
  );
  const left = open.flat().length;
  const routes = { done: open.filter(({ length }) => length === 0).length, all: rows.length };
  const sharedMs = begun.filter(isTested).reduce((sum, route) => sum + leftMsOf(agenda, route), 0);
  const leftMs = sharedMs && Math.max(sharedMs, ...tested.map(({ run }) => Math.round(agenda.chainMsOf(run.name))));
  return { done: rows.length * SITUATION_IDS.length - left, left, routes, leftMs };
}

/** Adds up the counts of processes that work side by side. */
export function joinedCounts(all: readonly CellCount[]): CellCount {
  const sumOf = (pick: (one: CellCount) => number): number => all.reduce((sum, one) => sum + pick(one), 0);
  return {
    done: sumOf(({ done }) => done),
    left: sumOf(({ left }) => left),
    routes: { done: sumOf(({ routes }) => routes.done), all: sumOf(({ routes }) => routes.all) },
    leftMs: Math.max(...all.map(({ leftMs = 0 }) => leftMs)),
  };
}

/** Estimates how long the remaining trials of a route take. 0 before the first trial of the run. */
export function leftMsOf(agenda: Agenda, { run }: JourneyRoute): number {
  const { hasMeasured, parallel } = agenda.costs;
  const { sizes, isSelected } = agenda.listOf(run.name);
  const workMs = sizes.size > 0 || !isSelected ? agenda.leftMsOf(run.name) : agenda.usualRouteMs;
  return hasMeasured ? Math.round((WITH_WAITS * workMs) / parallel) : 0;
}
