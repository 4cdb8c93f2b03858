/**
 * Finds the problems that a change has repaired. The comparison cannot see those, because there the base plays only
 * what fails on the branch. So if the change adds a guard, the base also plays cells in which the branch does not fail.
 * No verdict depends on that play, and a base that gives no result is not reported.
 */
import { appendFile } from "node:fs/promises";
import { join } from "node:path";
import { firstOfEach } from "../../core/grouped.ts";
import { warn } from "../../core/warning.ts";
import { cellsOf } from "../../journeys/judge/scorecard.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Event } from "../../model/run/event.ts";
import type { SavedFailures } from "../../model/run/route-choice.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { SituationId } from "../../model/run/scorecard.ts";
import type { Since } from "../../model/target/selection.ts";
import { recheckChoice } from "../failures/saved-failures.ts";
import { judgedFile } from "../judge/judged-file.ts";
import { reportOf } from "../reports/run-report.ts";
import { BaseRuns } from "./base-runs.ts";
import { groupsOf, type Judged } from "./base-work.ts";
import { fixedFailures } from "./change-facts.ts";
import type { Comparing } from "./merge-base.ts";

/** The cells in which most repairs show. They need no other route, and no restart. */
const SITUATIONS: readonly SituationId[] = ["retry", "at-once", "errors"];
/** A change of a middleware selects every route, and the first ones show its repair as well. */
const ROUTES_MAX = 3;
const NOTHING_OLD = { failures: [], questions: [], cells: [], scenarios: [], reasons: [], gaps: [], notes: [] };

export async function withRepairs(judgement: Judgement, { part, since, options }: Comparing): Promise<Judgement> {
  const { against = { ref: since.ref, base: since.base, ...NOTHING_OLD } } = judgement.history;
  if (!part.target.since?.addsGuard || against.gaps.length > 0 || options.signal.aborted) return judgement;
  const branch = { judgement, report: reportOf(judgement) };
  const again = repairWorkOf(branch, part.target.since);
  if (again === undefined) return judgement;
  warn("the change adds a guard, so the run looks for the problems that it fixes");
  await using runs = new BaseRuns(part, since.base, options);
  const base = await runs.play(await recheckChoice(again, []), branch);
  const found = typeof base === "string" ? [] : fixedFailures(branch, base);
  if (found.length === 0) return judgement;
  const fixed = firstOfEach([...(against.fixed ?? []), ...found], ({ id, route }) => `${id} ${route}`);
  const event: Event = { type: "compared", at: 0, against: { ...against, fixed } };
  const path = join(options.directory, "history.ndjson");
  await appendFile(path, `${JSON.stringify(event)}\n`);
  return await judgedFile(path, options.progress);
}

/** The cells of the selected routes that have trials, and no failure. Routes that run a changed line come first. */
export function repairWorkOf(branch: Judged, { isChanged }: Pick<Since, "isChanged">): SavedFailures | undefined {
  const { ending, resume, since } = branch.report;
  if (ending !== "done" || resume !== undefined) return undefined;
  const runsChange = ({ facts }: RouteGroup): boolean =>
    facts.plainSteps?.some(({ source = [] }) => source.some((line) => isChanged?.(line))) ?? false;
  const passed = groupsOf(branch)
    .filter(({ facts }) => since?.changed.some(({ route }) => route === facts.route))
    // A route that the snapshot lacks is probably new.
    .filter(({ facts }) => !facts.isUnsaved || facts.missingSnapshot !== undefined)
    .sort((one, other) => Number(runsChange(other)) - Number(runsChange(one)))
    .flatMap((group) => {
      const { route, journey } = group.facts;
      const situations = cellsOf(group).flatMap(({ situation, state, trials }) =>
        state !== "fail" && trials.length > 0 && SITUATIONS.includes(situation) ? situation : [],
      );
      return situations.length > 0 ? { route, journey, situations } : [];
    });
  const chosen = firstOfEach(passed, ({ route }) => route).slice(0, ROUTES_MAX);
  if (chosen.length === 0) return undefined;
  const cells = chosen.map(({ route, situations }) => ({ route, situations }));
  return { failures: [], checkedRoutes: [], cells, journeys: [...new Set(chosen.map((one) => one.journey))], times: 1 };
}
