/** Repeats each writing request of the journeys once, and saves the effect of the repeat in a route snapshot. */

import { ownCommand } from "../../api/own-command.ts";
import { routeGroupsOf, saveSnapshots } from "../../api/reports/save-snapshots.ts";
import { routeSearchOf } from "../../api/run/routes-in-code.ts";
import { interruption } from "../../api/terminal/interruption.ts";
import { Failure } from "../../core/fail.ts";
import { routeQuestions } from "../../journeys/judge/repeat-question.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { snapshotNameOf } from "../../model/target/journeys.ts";
import { manyListeners } from "../../operations/run/running-order.ts";
import { mapIn, valueIn } from "../../target-file/file-value.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { YamlSource } from "../../target-file/text/yaml-source.ts";
import { databaseOf, type InitOptions } from "../options.ts";
import { journeyTarget } from "../proposal/draft.ts";
import type { Given } from "../proposal/proposal.ts";
import type { Summary } from "../summary.ts";
import { SURVEY_MS_MAX, SurveyLimit } from "./survey-limit.ts";
import { asStarted, notATarget, surveyed } from "./survey-run.ts";

interface Survey extends Pick<Summary, "notes" | "refusal" | "advice" | "lacksSnapshots"> {
  /** The journeys whose tests need the ids that the database gives by default. */
  readonly fixedIds?: readonly string[];
}

/**
 * If the user's test takes longer than this, `init` does not fill the snapshot files, which record how each route
 * treats a repeated request. Filling them takes several times as long as the test.
 */
export const TEST_MS_MAX = 20_000;

/**
 * Adds `snapshot` to new journeys. The user's own journeys stay unchanged, and a run finds their snapshots by the
 * default name.
 */
export function withSnapshotNames(given: Given): Given {
  const journeys = Object.entries(given.journeys ?? {}).map(([name, one]) => [
    name,
    valueIn(given.own, ["journeys", name]) ? one : { ...mapIn(one, []), snapshot: snapshotNameOf(name, {}) },
  ]);
  return { ...given, journeys: Object.fromEntries(journeys) };
}

/** Adds `fixedIds` to the named journeys, so that later runs record their tests only once. */
export function withFixedIds(given: Given, names: readonly string[]): Given {
  const journeys = names.map((name) => [name, { ...mapIn(given.journeys, [name]), fixedIds: true }]);
  return { ...given, journeys: { ...given.journeys, ...Object.fromEntries(journeys) } };
}

/**
 * Fills the snapshot files, which record how each route treats a repeated request. `text` is the content of the target
 * file. `testMs` is how long it took to start the service and to run the user's test. The result has a `refusal` if no
 * route can be tested.
 */
export async function initSnapshots(text: string, given: Given, options: InitOptions, testMs: number): Promise<Survey> {
  if (testMs > TEST_MS_MAX) return leftToRun(given, `the start and the test took ${Math.round(testMs / 1000)} s`);
  using limit = new SurveyLimit();
  const [interrupted, late] = [interruption(), limit.signal];
  const signal = manyListeners(AbortSignal.any([interrupted, late]));
  const giveUp = () => leftToRun(given, `the repeats take more than ${SURVEY_MS_MAX / 1000} s`);
  const started = mapIn(asStarted(new YamlSource(text).value, valueIn(given.place, ["start", "sandbox"])), []);
  // Uses one replica. Baseline runs go only to the first, and a second would double the cost of each start.
  const file = { ...started, start: { ...mapIn(started, ["start"]), replicas: 1 } };
  try {
    const target = parseTarget(file, given.directory ?? ".", notATarget, "journeys");
    const choices = { database: databaseOf(options, true), allowHost: options.allowHost ?? [] };
    const listing = { ...target, routesInCode: await routeSearchOf(target) };
    const judgement = await surveyed(listing, choices, signal, (title) => limit.beginPhase(title));
    const groups = routeGroupsOf(judgement);
    interrupted.throwIfAborted();
    const hasAllRepeats = groups.length > 0 && groups.every(({ facts }) => facts.repeat || !facts.isUnfinished);
    if (late.aborted && !hasAllRepeats) return await giveUp();
    const saved = await saveSnapshots(target, groups, "all", judgement.history.routeList);
    const notes = [...new Set(groups.flatMap(notesOf)), ...saved];
    const fixedIds = groups.flatMap(({ facts }) => (facts.needsFixedIds ? facts.journey : []));
    if (groups.some(({ facts }) => facts.repeat !== undefined || facts.notTested === undefined))
      return { notes, fixedIds };
    const [first] = groups;
    if (first !== undefined) return refused(notes, `${first.facts.route}: ${first.facts.notTested}`);
    return refused(
      notes,
      "no recorded request changed a store of the run or called a mock. Let the test send a request that writes",
    );
  } catch (error) {
    if (late.aborted && !interrupted.aborted) return giveUp();
    if (!(error instanceof Failure)) throw error;
    await saveSnapshots(journeyTarget(given), [], "some");
    return refused([], error.message);
  }
}

async function leftToRun(given: Given, reason: string): Promise<Survey> {
  await saveSnapshots(journeyTarget(given), [], "some");
  return { notes: [`${reason}, so init leaves the snapshot of the routes to the first run`], lacksSnapshots: true };
}

function refused(notes: readonly string[], reason: string): Survey {
  return {
    notes,
    refusal: `no route can be tested: ${reason}`,
    advice: "After the fix, run the file with --update-routes",
  };
}

function notesOf(group: RouteGroup): readonly string[] {
  const { route, repeat, onceBy, answer, notTested = "it got no repeat" } = group.facts;
  if (repeat === undefined) return answer === "untested" ? [] : [`${route} was not saved: ${notTested}`];
  if (repeat.effect === "runs-again" && group.name in onceBy)
    return [`a repeat of ${route} runs again, although it must count once. A run reports that`];
  return routeQuestions(group).map(
    ({ message }) => `${message} The first run asks about it, and \`${ownCommand("accept")}\` saves your answer`,
  );
}
