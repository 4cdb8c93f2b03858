/**
 * Checks that the recorder waited long enough after each response. A later write is attributed to a later request. No
 * baseline then has that write, so trials would attribute it to a timer, and miss that a repeat duplicates it.
 */

import { firstOfEach } from "../../core/grouped.ts";
import { differencesBetween, siteOfDifference } from "../../model/run/state-changes.ts";
import { until } from "../../service/until.ts";
import { sequenceTrial } from "../plans/route-plans.ts";
import { POLL_MS_MAX } from "../play/background/polls.ts";
import { LATE_MS, LOOK_EVERY_MS } from "../play/baselines/control.ts";
import { RouteSetting } from "../play/route-setting.ts";
import { QUIET_MS } from "../play/service/waits.ts";
import type { ProbeSetting } from "./identity/probe.ts";
import type { JourneyRequest } from "./journey-requests.ts";

/** Whether the recording has a write that may be late work, and that its request does not make when it is sent alone. */
export async function hasStrayWork(probed: ProbeSetting, all: readonly JourneyRequest[]): Promise<boolean> {
  const { state, noise, waits } = probed.target;
  const sitesOf = (changes: JourneyRequest["changes"]) =>
    differencesBetween(changes, [], noise.varying).map(siteOfDifference);
  const suspects = all.flatMap((request) => {
    const { answer, hasMetTimer, before, responded, after } = request;
    if (answer === "untested") return [];
    // A replay shows only what remains. An outbox row that the request adds, and that its job deletes, leaves nothing.
    const remaining = sitesOf(state.changes(before, after));
    const late = hasMetTimer
      ? remaining
      : sitesOf(state.changes(responded, after)).filter((site) => remaining.includes(site));
    return late.length > 0 ? { request, late } : [];
  });
  for (const { request, late } of firstOfEach(suspects, ({ request, late }) => `${request.shape} ${late}`)) {
    const { plays } = new RouteSetting(probed, request, request.before);
    const play = await plays.send(sequenceTrial("clean", [request.name]), (one) => one.send([request.name], 0));
    if (play.open.length > 0) continue;
    const hasAll = async (): Promise<boolean> => {
      const isSettled = waits.isSettled(QUIET_MS, POLL_MS_MAX);
      const actual = sitesOf(await play.look());
      return isSettled && late.every((site) => actual.includes(site));
    };
    if (!(await until(hasAll, request.after.atMs - request.responded.atMs + LATE_MS, LOOK_EVERY_MS))) return true;
  }
  return false;
}
