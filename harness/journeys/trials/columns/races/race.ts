/** Runs the races of two requests. First one request is paused while the other runs, and then they swap roles. */

import { bodyTextOf } from "../../../../http/actions/request/exact-request.ts";
import { implied } from "../../../../model/run/candidates.ts";
import type { TrialPlan } from "../../../../model/run/trial-plan.ts";
import { baseNameOf } from "../../../../model/run/writes.ts";
import { type PlannedTrial, settled } from "../../../plans/planned-trial.ts";
import { afterFirstEffect, type Handler, twoJobTrials } from "../../../plans/route-plans.ts";
import type { Start } from "../../../play/baselines/baselines.ts";
import type { FixedRequest } from "../../../play/route-requests.ts";
import { headerParts } from "../../../record/identity/request-parts.ts";
import { isRefusedForSession } from "../../experiments/requests/used-sessions.ts";
import type { Rivals } from "../../experiments/rivals/join-rival.ts";
import { UnsteadyRival } from "../../experiments/rivals/probe.ts";
import type { Extent, JourneyRoute } from "../../journey-route.ts";
import { handlerOf, tryAll, tryHolds } from "../try-plans.ts";
import {
  betweenCommitTrials,
  jobInputTrials,
  pairTrials,
  plainRaces,
  readsBeforeWriting,
  withoutJob,
} from "./candidates.ts";
import { ordersOf } from "./orders.ts";
import { conflictFactsOf } from "./pairs.ts";

const HAS_FAILED = implied("pair-has-failed", "a pause has already shown this race to fail");

/**
 * Races two requests that both succeed when sent alone.
 * Returns false if they cannot race, because one ends the session that both use, as a sign-out does.
 */
export async function tryRace(route: JourneyRoute, { anchor, rival, start }: Rivals, extent: Extent): Promise<boolean> {
  const { run, baselines, requests, comparison } = route;
  const [alone, theirsAlone] = [await baselines.of([anchor], start), await baselines.of([rival], start)];
  const [both, reversed] = [await baselines.of([anchor, rival], start), await baselines.of([rival, anchor], start)];
  const refused = [alone, theirsAlone, both, reversed].find(
    ({ trial }) => trial.end.responses[0]?.reading !== "success",
  );
  if (refused) throw new UnsteadyRival(requests.named(refused.trial.sent[0] ?? rival).route, { anchor, rival, start });
  if (both.play.open.length > 0 && isDuplicate(requests.named(anchor), requests.named(rival))) return true;
  if (reversed.play.open.length > 0 && (await isRefusedForSession(route, [anchor, rival], start))) return false;
  const [ours, theirs] = [await handlerOf(run, anchor, start), await handlerOf(run, rival, start)];
  const { isEffect, recording } = conflictFactsOf(route);
  const shared = alone.play.rows.filter(
    ({ place, id, before }) => before && theirsAlone.play.rows.some((one) => one.place === place && one.id === id),
  );
  const written = shared.flatMap(({ place }) => (isEffect(place) ? baseNameOf(place) : []));
  // If both run the same code, only one of them needs to be paused.
  const runsSameCode = requests.named(anchor).response === requests.named(rival).response && !start.setup?.aim;
  const turns = [[ours, theirs] as const, ...(runsSameCode ? [] : [[theirs, ours] as const])];
  const routes = [anchor, rival].map((one) => requests.named(one).route);
  const recorded = recording.all.flatMap((one) => (routes.includes(one.route) ? one.steps : []));
  const orders = ordersOf(
    {
      alone: [alone.trial.end.changes, theirsAlone.trial.end.changes],
      inTurn: [both.trial.end.changes, reversed.trial.end.changes],
      hasRefusal: both.play.open.length + reversed.play.open.length > 0,
      sharesRow: shared.length > 0,
      steps: [...ours.points, ...theirs.points, ...recorded],
    },
    (one, other) => comparison.differences(one, other, [anchor, rival]).length === 0,
  );
  // Never treat two copies of the same recorded request as independent.
  // They may compete for a value that the comparison of states ignores, such as the next id.
  const isCopy = start.setup === undefined && runsSameCode;
  const facts = { records: start.setup ? run.records.map(baseNameOf) : [], orders: isCopy ? "different" : orders };
  for (const [held, other] of turns) {
    const contested = written.filter((table) => readsBeforeWriting(held, table));
    const plans = pairTrials(held, other, facts, extent.isQuick);
    await tryHolds(run, from({ ...start, ...(start.setup && { contested }) }, plans), held, extent);
  }
  for (const [held, other] of turns) await tryHolds(run, from(start, twoJobTrials(held, other)), held, extent);
  // If this pair has already failed in a race with a pause, skip the race that sends both requests at once.
  // Its result depends on timing, so it could only add a failure that the next run may not reproduce.
  const rule = run.findings.hasFailedWith(rival) && HAS_FAILED;
  await tryAll(
    run,
    from(
      start,
      plainRaces(ours, theirs, facts).map((plan) => settled(plan, rule)),
    ),
  );
  return true;
}

/**
 * Whether two requests are identical. That can happen after we change one request to use the other's object.
 * The service may then rightly answer both with a success but act only once, so this case is tested as a duplicate.
 */
function isDuplicate(one: FixedRequest, other: FixedRequest): boolean {
  // Compare the headers too, because any header may identify the user.
  const headersIn = ({ request }: FixedRequest) =>
    headerParts(request).map(({ name, value }) => `${name.toLowerCase()} ${value}`);
  const textOf = (sent: FixedRequest) =>
    JSON.stringify([sent.route, sent.request.path, bodyTextOf(sent.request), headersIn(sent).sort()]);
  return other.follows === undefined && textOf(one) === textOf(other);
}

/**
 * Pauses the request `anchor` between its commits, and sends the request `rival` during the pause.
 * The service refuses `rival` before `anchor` has started, but may accept it while `anchor` is half done.
 */
export async function tryBetweenCommits(route: JourneyRoute, { anchor, rival, start }: Rivals, extent: Extent) {
  const ours = withoutJob(await handlerOf(route.run, anchor, start));
  if (afterFirstEffect(ours.points).length === 0) return;
  const { points } = await route.baselines.of([anchor, rival], start);
  await route.baselines.of([rival, anchor], start);
  const holds = betweenCommitTrials(ours, { member: rival, points }, extent.isQuick);
  await tryHolds(route.run, from(start, holds), ours, extent);
}

/**
 * Sends the request `rival` while the background job of `anchor` is paused.
 * The result must be the same as if `rival` had come before or after that job.
 */
export async function tryBesideJob(route: JourneyRoute, { anchor, rival, start }: Rivals, extent: Extent) {
  const ours = await withJob(route, anchor, start);
  const { points } = await route.baselines.of([anchor, rival], start, { isPatient: true });
  await playBeforeJob(route, [anchor, rival], start);
  await tryHolds(route.run, from(start, jobInputTrials(ours, { member: rival, points })), ours, extent);
}

/**
 * Runs a baseline in which the second request arrives before the first request's background job starts.
 * It also delays the service's polling for jobs, so that the job starts after the second request in later baselines.
 */
export async function playBeforeJob(route: JourneyRoute, members: readonly string[], start: Start): Promise<void> {
  route.baselines.delaysPolls = true;
  const { points } = await withJob(route, members[0] ?? route.name, start);
  const first = points.find(({ at }) => at.isLate && at.statement && !at.isImplicit);
  if (first) await route.baselines.of(members, start, { delaysJobAt: first.at, isPatient: true });
}

/**
 * Lists the statements and calls of a request and its background job. If the first run shows no job, it runs the
 * request again and waits longer, because a slow polling loop may start the job.
 */
async function withJob({ baselines }: JourneyRoute, member: string, start: Start): Promise<Handler> {
  const plain = await baselines.of([member], start);
  const { points } = plain.points.some(({ at }) => at.isLate)
    ? plain
    : await baselines.of([member], start, { isPatient: true });
  return { member, points };
}

function from(start: Partial<TrialPlan>, plans: readonly PlannedTrial[]): readonly PlannedTrial[] {
  return plans.map((plan) => ({ ...plan, ...start }));
}
