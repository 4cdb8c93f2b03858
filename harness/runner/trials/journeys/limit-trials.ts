/** A smoke test stays below each limit. So the request is repeated until it is refused, and two race for the last place. */
import { counted } from "../../../core/counted.ts";
import { Failure } from "../../../core/fail.ts";
import type { NearLimit, TrialPlan } from "../../../model/run/trial-plan.ts";
import { burstTrials, heldTrials, sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { type Extent, handlerOf, tryHolds } from "../checkpoints/own-trials.ts";
import type { Play } from "../checkpoints/play.ts";
import { POLL_MS_MAX } from "../checkpoints/restorable-target.ts";
import { furtherObjects, shareState } from "./further-objects.ts";
import { type JourneyRoute, join, type Phase } from "./journey-route.ts";
import { raisedAmountsOf, withRaised } from "./raised-amounts.ts";
import { type Series, siblingsOf } from "./siblings.ts";

/** A limit that lies further away needs a larger amount. */
const REPEATS_MAX = { quick: 12, whole: 50 };

export const tryLastAllowed: Phase = async (route, extent) => {
  const series = route.run.hasFailed("interleaving") ? null : await seriesOf(route, {});
  if (series === null) return;
  const most = REPEATS_MAX[extent.isQuick ? "quick" : "whole"];
  const accepted = await acceptedOf(route, series, most);
  // With one place, the earlier races were for it.
  if (accepted <= 1) return;
  if (accepted < Infinity) return raceAfter(route, series, { repeats: accepted - 1 }, extent);
  for await (const raised of raisedAmountsOf(route)) {
    const larger = await seriesOf(route, { raised });
    const repeats = larger ? (await acceptedOf(route, larger, most)) - 1 : -1;
    if (larger && repeats >= 0 && repeats < Infinity) return raceAfter(route, larger, { repeats, raised }, extent);
  }
};

/** An order is paid only once, but two orders may be paid from one wallet. */
export const tryOtherObjects: Phase = async (route, extent) => {
  const { run } = route;
  if (run.facts.repeat?.effect === "runs-again" || run.hasFailed("interleaving") || run.plays.restoring.restarts)
    return;
  const two = await seriesOf(route, { objects: 2 });
  if (two === null || !(await shareState(route, two))) return;
  const failures = run.findings.failureCount;
  await raceAfter(route, two, { repeats: 0, objects: 2 }, extent);
  const objects = REPEATS_MAX[extent.isQuick ? "quick" : "whole"];
  const many = run.findings.failureCount === failures ? await seriesOf(route, { objects }) : null;
  const repeats = many ? (await acceptedOf(route, many, objects)) - 1 : 0;
  if (many && repeats > 0 && repeats < Infinity) await raceAfter(route, many, { repeats, objects }, extent);
};

/** Makes the checkpoint and the requests of a recipe again. */
export async function prepareLimit(route: JourneyRoute, limit: NearLimit): Promise<void> {
  const series = await seriesOf(route, limit);
  if (series === null) throw new Failure("usage", `${route.run.name} can no longer be varied: run all of it again`);
  await startAfter(route, series, limit);
}

async function seriesOf(route: JourneyRoute, { raised, objects }: Omit<NearLimit, "repeats">): Promise<Series | null> {
  if (objects !== undefined) return furtherObjects(route, objects);
  const nth = await siblingsOf(raised ? withRaised(route, raised) : route);
  return nth && { nth, length: Infinity, from: {} };
}

async function raceAfter(route: JourneyRoute, series: Series, limit: NearLimit, extent: Extent): Promise<void> {
  const { run } = route;
  const { plays } = run;
  const { one, other, ...start } = await startAfter(route, series, limit);
  if ((await plays.of([one], start)).play.open.length > 0) return;
  const { reading } = (await plays.of([one, other], start)).trial.end.responses.at(-1) ?? {};
  // An error may only mean that the service was not made for such amounts.
  if (limit.raised && reading !== "refusal") return;
  const handler = await handlerOf(run, one, start);
  const ours = { ...handler, points: handler.points.filter(({ at }) => !at.isLate) };
  const plans: readonly TrialPlan[] = [
    // The refusal must leave nothing. It may mark an object of its own as failed.
    ...(limit.objects ? [] : [sequenceTrial("repeat", [one, other], { expects: [[one]] })]),
    ...heldTrials(ours, { ...ours, member: other }, extent.isQuick),
    ...burstTrials(ours, other),
  ];
  await tryHolds(
    run,
    plans.map((plan) => ({ ...plan, ...start, words: `${plan.words}, ${start.story}` })),
    ours,
    extent,
  );
}

/** Makes the checkpoint after so many requests, and names the next two. */
async function startAfter(route: JourneyRoute, series: Series, start: NearLimit) {
  const { plays } = route.run;
  const { repeats, objects } = start;
  const earlier = counted(repeats, objects ? "other object" : "such request");
  const story =
    repeats > 0 ? `when ${earlier} had left room for one more` : (series.from.story ?? "when there was room for one");
  if (!plays.checkpoints.has(story)) {
    await acceptedOf(route, series, repeats);
    await plays.target.settle(plays.quietMs, POLL_MS_MAX);
    plays.checkpoints.set(story, await plays.target.checkpoint());
  }
  return { story, start, one: join(route, series.nth(repeats + 1)), other: join(route, series.nth(repeats + 2)) };
}

/** Infinity: none was refused. */
async function acceptedOf(route: JourneyRoute, series: Series, most: number): Promise<number> {
  const { plays } = route.run;
  let accepted = Infinity;
  await plays.send(sequenceTrial("clean", [], series.from), async (play) => {
    accepted = await repeatUntilRefused(route, series, play, Math.min(most, series.length));
  });
  await plays.target.settle(plays.quietMs);
  return accepted;
}

async function repeatUntilRefused(route: JourneyRoute, { nth }: Series, play: Play, most: number): Promise<number> {
  const { plays } = route.run;
  for (let count = 0; count < most; count += 1) {
    const before = play.end.changes;
    const [response] = await play.send([join(route, nth(count + 1))], 0);
    if (play.hasMetRateLimit) break;
    // A page refuses with the status of a success.
    const isIgnored = count > 0 && before.length > 0 && plays.target.isEqual(await play.look(), before);
    if (response?.reading !== "success" || isIgnored) return count;
    if (count === 0) await play.look();
  }
  return Infinity;
}
