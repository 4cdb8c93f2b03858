/** Measures the progress of a run as the number of finished and remaining scorecard cells. */

import { grouped } from "../../../core/grouped.ts";
import { SITUATION_IDS } from "../../../model/run/scorecard.ts";
import type { CellCount } from "../../../runner/progress.ts";
import type { JourneyRoute } from "../journey-route.ts";
import { PHASES } from "../phases.ts";
import { isPhaseChosen } from "../untested-phases.ts";
import type { Agenda } from "./agenda.ts";
import type { JourneyRun } from "./journey-run.ts";

/** Counts the scorecard cells. A cell is done when every kind of trial in its column has run on every request of its route. */
export function cellCountOf({ listed, agenda }: JourneyRun): CellCount {
  const tested = listed.filter(({ run }) => run.facts.answer !== "untested" && !agenda.unrecoverable.has(run.name));
  const rows = [...grouped(tested, ({ request }) => request.route).values()];
  const left = rows.flatMap((row) => {
    const open = PHASES.filter(({ title }) => row.some(({ run }) => !agenda.doneOn(run.name).has(title)));
    return [...new Set(open.map(({ situation }) => situation))];
  }).length;
  const leftMs = tested.reduce((sum, route) => sum + leftMsOf(agenda, route), 0);
  return { done: rows.length * SITUATION_IDS.length - left, left, leftMs };
}

/** Estimates how long the remaining trials of a route take. */
export function leftMsOf(agenda: Agenda, { run, request }: JourneyRoute): number {
  const open = PHASES.filter((one) => isPhaseChosen(one, agenda.choice) && !agenda.doneOn(run.name).has(one.title));
  return Math.round(agenda.costs.msOf(open, request.onceBy !== undefined));
}
