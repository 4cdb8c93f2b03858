/** Sends a series of similar requests one after another, and then races the next two. */

import { counted } from "../../../../core/counted.ts";
import { Failure } from "../../../../core/fail.ts";
import type { AfterRepeats, TrialPlan } from "../../../../model/run/trial-plan.ts";
import { endingWith } from "../../../../model/run/trial-steps.ts";
import { until } from "../../../../service/until.ts";
import { burstTrials, heldTrials, sequenceTrial, twoJobTrials } from "../../../plans/route-plans.ts";
import type { Play } from "../../../play/play.ts";
import { AFTER_FAILURE } from "../../columns/common-gaps.ts";
import { handlerOf, tryHolds } from "../../columns/try-plans.ts";
import type { Extent } from "../../journey-route.ts";
import { hasOwnKey, type JourneyRoute, join } from "../../journey-route.ts";
import { furtherObjects } from "../requests/further-objects.ts";
import { distinctSiblingsOf, type Series } from "../requests/siblings.ts";
import { isRefusedForSession } from "../requests/used-sessions.ts";
import { LATE_COMMIT } from "./headroom.ts";
import { withRaised } from "./raised-amounts.ts";
import { untilRefused } from "./repeats.ts";
import { editedState, type Stored, storedOf } from "./stored-probe.ts";

const UNSTEADY = "its last allowed request was refused after a restore. The service probably counts in memory";

export type SeriesKind = Pick<AfterRepeats, "raised" | "objects">;

/** Recreates the checkpoint and the requests of a saved trial that starts after a series of requests. */
export async function prepareSeries(route: JourneyRoute, limit: AfterRepeats): Promise<void> {
  const series = await seriesOf(route, limit);
  if (series === null) throw new Failure("usage", `${route.name} can no longer be varied: run all of it again`);
  const { one, other, ...start } = await startAfter(route, series, limit);
  if (limit.edit) await route.baselines.of([one, other], start);
}

/** Finds the stored numbers that two requests change when they follow the first `repeats` requests of a series. */
export async function storedOfSeries(route: JourneyRoute, series: Series, start: AfterRepeats): Promise<Stored> {
  const { nth, from } = series;
  const { repeats, objects } = start;
  // Use the recorded request as the first of the two, not a copy. Other trials can then reuse its cached baseline runs.
  if (repeats === 0) return storedOf(route, { members: [route.name, join(route, nth(objects ? 2 : 1))], from });
  const { one, other, ...after } = await startAfter(route, series, { repeats, hasRoom: true });
  return storedOf(route, { members: [one, other], from: after });
}

export async function seriesOf(route: JourneyRoute, { raised, objects }: SeriesKind): Promise<Series | null> {
  if (objects !== undefined) return furtherObjects(route, objects, raised);
  const nth = await distinctSiblingsOf(route, withRaised(route.request, raised));
  return nth && { nth, length: Infinity, from: {} };
}

export async function raceAfter(
  route: JourneyRoute,
  series: Series,
  limit: AfterRepeats,
  extent: Extent,
): Promise<void> {
  const { run, baselines, target } = route;
  const { one, other, ...start } = await startAfter(route, series, limit);
  const alone = await baselines.of([one], start);
  if (alone.play.open.length > 0) {
    if (!limit.hasRoom) run.candidates.leaveOpen({ situation: "races", id: `a race ${start.story}` }, UNSTEADY);
    return;
  }
  const { responses, changes } = (await baselines.of([one, other], start)).trial.end;
  const { reading } = responses.at(-1) ?? {};
  const takesEffect = reading === "success" && !target.noise.isEqual(changes, alone.trial.end.changes);
  // If the second request takes effect too, there is no limit here, so skip the race. But keep the race if the search
  // reached this limit by editing rows, because a background job may still reject the second request.
  if (!limit.hasRoom && !limit.edit && takesEffect) return;
  // A server error is no sign of a limit, because the raised amount may be too large for the service to handle.
  if (limit.raised && reading !== "refusal") return;
  if (await isRefusedForSession(route, [one, other], { story: start.story })) return;
  const handler = await handlerOf(run, one, start);
  const ours = { ...handler, points: handler.points.filter(({ at }) => !at.isLate) };
  const plans: readonly TrialPlan[] = [
    // Check that a request beyond the limit writes nothing. Skip this if each request has its own object, such as an
    // order: the service may rightly mark that order as failed.
    ...(limit.objects || limit.hasRoom || reading === "success" || (limit.edit && reading !== "refusal")
      ? []
      : [sequenceTrial("repeat", [one, other], { expects: [[one]] })]),
    // Retry the last accepted request.
    // A service that checks the limit before the idempotency key wrongly refuses that retry.
    ...(hasOwnKey(route) && !limit.hasRoom
      ? [sequenceTrial("repeat", [one, one], { expects: [[one]], isRetryAtLimit: true })]
      : []),
    ...heldTrials(ours, { ...ours, member: other }, extent.isQuick),
    ...burstTrials(ours, other),
  ];
  const fromStart = (plan: TrialPlan): TrialPlan => endingWith({ ...plan, ...start }, `, ${start.story}`);
  // Race the background jobs of the two requests first. The jobs may also overlap by chance in the other trials, and a
  // defect of the jobs would then be reported for the wrong trial.
  for (const some of [twoJobTrials(handler, { ...handler, member: other }), plans])
    await tryHolds(run, some.map(fromStart), handler, extent);
  // Race the last allowed request with its duplicate. The duplicate may find no idempotency key yet, and then be
  // refused wrongly, because the original has used up the limit.
  if (!hasOwnKey(route) || limit.hasRoom || run.hasFailed("limit") || run.hasFailed("duplicate-race")) return;
  if (run.ignoresRepeats)
    run.candidates.leaveOpen({ situation: "races", id: "a duplicate at the limit" }, AFTER_FAILURE);
  else await tryHolds(run, heldTrials(ours, ours, extent.isQuick).slice(1).map(fromStart), handler, extent);
}

/** Creates a checkpoint after `start.repeats` requests of the series, and returns the names of the next two requests. */
export async function startAfter(route: JourneyRoute, series: Series, start: AfterRepeats) {
  const { repeats, objects, hasRoom, edit } = start;
  const earlier = counted(repeats, objects ? "other object" : "such request");
  const after = hasRoom ? `after ${earlier}` : `when ${earlier} had left room for one more`;
  const reached = repeats > 0 ? after : (series.from.story ?? "when there was room for one");
  const initialState = edit ? `${reached}, ${edit.words}` : reached;
  if (edit && !route.checkpoints.has(initialState))
    route.checkpoints.set(
      initialState,
      await editedState(route, await storedOfSeries(route, series, start), edit.positions),
    );
  if (!route.checkpoints.has(initialState)) {
    await acceptedOf(route, series, repeats);
    await route.plays.keepAs(initialState);
  }
  return {
    story: initialState,
    start,
    one: join(route, series.nth(repeats + 1)),
    other: join(route, series.nth(repeats + 2)),
  };
}

/**
 * Counts the requests of the series that succeed before the first refusal. Returns Infinity if none is refused. For
 * each of the target file's `rules` that ends up broken, `heldFor` gets the number of requests for which it still held.
 */
export async function acceptedOf(
  route: JourneyRoute,
  series: Series,
  most: number,
  heldFor = new Map<string, number>(),
): Promise<number> {
  let accepted = Infinity;
  await route.plays.send(sequenceTrial("clean", [], series.from), async (play) => {
    accepted = await acceptedIn(route, series, play, Math.min(most, series.length), heldFor);
  });
  await route.target.waits.settle(route.learnt.quietMs);
  return accepted;
}

async function acceptedIn(
  route: JourneyRoute,
  { nth }: Series,
  play: Play,
  most: number,
  heldFor: Map<string, number>,
): Promise<number> {
  const { accepted, end } = await untilRefused(most, async (count) => {
    const before = play.end.changes;
    const [response] = await play.send([join(route, nth(count + 1))], 0);
    if (play.hasMetRateLimit) return "unsent";
    if (response?.reading !== "success") return "refused";
    // An HTML page may refuse with status 200, so check that the state changed.
    // Wait briefly, since the commit may follow the response.
    const hasChanged = async (): Promise<boolean> => !route.target.noise.isEqual(await play.look(), before);
    if (count > 0 && before.length > 0 && !(await until(hasChanged, LATE_COMMIT.waitMs, LATE_COMMIT.lookEveryMs)))
      return "refused";
    if (count === 0 || play.rules) await play.look();
    const broken = play.rules?.broken.map(({ rule }) => rule) ?? [];
    for (const rule of heldFor.keys()) if (!broken.includes(rule)) heldFor.delete(rule);
    for (const rule of broken) heldFor.set(rule, heldFor.get(rule) ?? count);
    return "accepted";
  });
  return end === "refused" ? accepted : Infinity;
}
