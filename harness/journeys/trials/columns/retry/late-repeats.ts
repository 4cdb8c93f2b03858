/** Retries a request that must take effect only once, long after its response. */

import { sequenceTrial } from "../../../plans/route-plans.ts";
import { type JourneyRoute, laterThan, type Phase, startAfterRequest } from "../../journey-route.ts";
import { IN_MEMORY } from "../../keys/second-request.ts";
import { noteUnplayed, unsettled } from "../../keys/unplayed.ts";
import { tryAll } from "../try-plans.ts";
import { type LatePoint, latePoints, tablesOfRepeat } from "./late-points.ts";

/** The most late retries of one request. One is sent after each later request, and a test suite may have hundreds. */
const LATE_REPEATS_MAX = { quick: 40, whole: 200 };

/** Retries the request after its background jobs, after later requests, and at the end of the recorded test. */
export const tryLateRepeats: Phase = async (route, { isQuick }) => {
  const { request, run, plays } = route;
  const { name, records } = run;
  if (request.onceBy === undefined) return;
  const maySpare = isQuick && !plays.losesMemory && laterThan(route).length > 1;
  const tables = maySpare ? tablesOfRepeat(request, await stepsOfRepeat(route)) : undefined;
  const wordsOf = ({ after }: LatePoint): string =>
    `${name} again, ${after === request ? "when its work had ended" : `later than ${after.name}`}`;
  const all = latePoints(request, laterThan(route), { tables, records });
  // Only the first `most` retries are kept. So move the retry at the end of the test to the front, to always keep it.
  const kept = unsettled(route, [...all.slice(-1), ...all.slice(0, -1)], {
    situation: "retry",
    most: LATE_REPEATS_MAX[isQuick ? "quick" : "whole"],
    what: "late repeats",
    idOf: wordsOf,
  });
  const points = all.filter((one) => kept.includes(one));
  const planOf = (point: LatePoint) =>
    sequenceTrial("repeat", [name], { ...startAfterRequest(route, point.after), expects: [[]], words: wordsOf(point) });
  if (!plays.losesMemory) return tryAll(run, points.map(planOf));
  // Report these retries as untested, because a checkpoint from later in the test cannot restore the service's memory.
  for (const point of points)
    if (point.after !== request || request.steps.some(({ at }) => at.isLate))
      noteUnplayed(route, "retry", wordsOf(point), `no late repeat was sent: ${IN_MEMORY}`);
};

/**
 * Repeats the request to observe its statements and calls.
 * This run is not stored as a baseline, because the service may handle the repeat wrongly.
 */
async function stepsOfRepeat(route: JourneyRoute) {
  const { name, plays, target } = route;
  const plan = sequenceTrial("clean", [name], startAfterRequest(route, route.request));
  await plays.lookBeforeJobs(await plays.send(plan, (play) => play.send([name], 0)));
  return [...target.gate.observed];
}
