/** Measures the progress of a run as the number of finished and remaining scorecard cells. */
import { grouped } from "../../../core/grouped.ts";
import { SITUATION_IDS } from "../../../model/run/scorecard.ts";
import type { CellCount } from "../../../runner/progress.ts";
import { PHASES } from "../phases.ts";
import type { JourneyRun } from "./journey-run.ts";

/** Counts the scorecard cells. A cell is done when every kind of trial in its column has run on every request of its route. */
export function cellCountOf({ listed, agenda }: JourneyRun): CellCount {
  const tested = listed.filter(({ run }) => run.facts.answer !== "untested" && !agenda.unrecoverable.has(run.name));
  const rows = [...grouped(tested, ({ request }) => request.route).values()];
  const left = rows.flatMap((row) => {
    const open = PHASES.filter(({ title }) => row.some(({ run }) => !agenda.doneOn(run.name).has(title)));
    return [...new Set(open.map(({ situation }) => situation))];
  }).length;
  return { done: rows.length * SITUATION_IDS.length - left, left };
}
