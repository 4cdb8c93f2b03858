/** A smoke test stays below each limit. So the request is repeated until it is refused, and two race for the last place. */
import { counted } from "../../../core/counted.ts";
import type { NearLimit } from "../../../model/run/trial-plan.ts";
import { burstTrials, heldTrials, sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { type Extent, handlerOf, tryHolds } from "../checkpoints/own-trials.ts";
import type { Play } from "../checkpoints/play.ts";
import { POLL_MS_MAX } from "../checkpoints/restorable-target.ts";
import { type JourneyRoute, join, type Phase } from "./journey-route.ts";
import { raisedAmountsOf, withRaised } from "./raised-amounts.ts";
import { siblingsOf } from "./siblings.ts";

/** A limit that lies further away needs a larger amount. */
const REPEATS_MAX = { quick: 12, whole: 50 };

export const tryLastAllowed: Phase = async (route, extent) => {
  if (route.run.hasFailed("interleaving") || (await siblingsOf(route)) === null) return;
  const most = REPEATS_MAX[extent.isQuick ? "quick" : "whole"];
  const accepted = await acceptedOf(route, most);
  // With one place, the earlier races were for it.
  if (accepted <= 1) return;
  if (accepted < Infinity) return raceForLast(route, { repeats: accepted - 1 }, extent);
  for await (const raised of raisedAmountsOf(route)) {
    const repeats = (await acceptedOf(withRaised(route, raised), most)) - 1;
    if (repeats >= 0 && repeats < Infinity) return raceForLast(route, { repeats, raised }, extent);
  }
};

async function raceForLast(route: JourneyRoute, limit: NearLimit, extent: Extent): Promise<void> {
  const { run } = route;
  const { plays } = run;
  const { one, other, ...start } = await startNear(route, limit);
  if ((await plays.of([one], start)).play.open.length > 0) return;
  const both = await plays.of([one, other], start);
  // An error may only mean that the service was not made for such amounts.
  if (limit.raised && both.trial.end.responses.at(-1)?.reading !== "refusal") return;
  // The refusal must leave nothing.
  const refused = sequenceTrial("repeat", [one, other], { expects: [[one]] });
  const handler = await handlerOf(run, one, start);
  const ours = { ...handler, points: handler.points.filter(({ at }) => !at.isLate) };
  const plans = [refused, ...heldTrials(ours, { ...ours, member: other }, extent.isQuick), ...burstTrials(ours, other)];
  await tryHolds(
    run,
    plans.map((plan) => ({ ...plan, ...start, words: `${plan.words}, ${start.story}` })),
    ours,
    extent,
  );
}

/** Makes the checkpoint after so many requests, and names the next two. */
export async function startNear(recorded: JourneyRoute, start: NearLimit) {
  const { repeats, raised } = start;
  const route = raised ? withRaised(recorded, raised) : recorded;
  const { plays } = route.run;
  const story =
    repeats === 0
      ? "when there was room for one"
      : `when ${counted(repeats, "such request")} had left room for one more`;
  await acceptedOf(route, repeats);
  await plays.target.settle(plays.quietMs, POLL_MS_MAX);
  plays.checkpoints.set(story, await plays.target.checkpoint());
  return { story, start, one: await nthOf(route, repeats + 1), other: await nthOf(route, repeats + 2) };
}

/** Infinity: none was refused. */
async function acceptedOf(route: JourneyRoute, most: number): Promise<number> {
  const { plays } = route.run;
  // Its clean play must not come in the middle of this one.
  await siblingsOf(route);
  let accepted = Infinity;
  await plays.send(sequenceTrial("clean", []), async (play) => {
    accepted = await repeatUntilRefused(route, play, most);
  });
  await plays.target.settle(plays.quietMs);
  return accepted;
}

async function repeatUntilRefused(route: JourneyRoute, play: Play, most: number): Promise<number> {
  const { plays } = route.run;
  for (let count = 0; count < most; count += 1) {
    const before = play.end.changes;
    const [response] = await play.send([await nthOf(route, count + 1)], 0);
    if (play.hasMetRateLimit) break;
    // A page refuses with the status of a success.
    const isIgnored = count > 0 && before.length > 0 && plays.target.isEqual(await play.look(), before);
    if (response?.reading !== "success" || isIgnored) return count;
    if (count === 0) await play.look();
  }
  return Infinity;
}

async function nthOf(route: JourneyRoute, number: number): Promise<string> {
  return join(route, (await siblingsOf(route))?.(number) ?? route.request);
}
