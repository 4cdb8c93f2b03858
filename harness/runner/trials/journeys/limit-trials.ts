/** A smoke test stays below each limit. So the request is repeated until it is refused, and two race for the last place. */
import { counted } from "../../../core/counted.ts";
import { burstTrials, heldTrials, sequenceTrial } from "../../../plan/trials/route-trials.ts";
import { handlerOf, tryHolds } from "../checkpoints/own-trials.ts";
import type { Play } from "../checkpoints/play.ts";
import { POLL_MS_MAX } from "../checkpoints/restorable-target.ts";
import { type JourneyRoute, join, type Phase } from "./journey-route.ts";
import { siblingsOf } from "./siblings.ts";

/** A limit that lies further away is not looked for. */
const REPEATS_MAX = { quick: 12, whole: 50 };

export const tryLastAllowed: Phase = async (route, extent) => {
  const { run } = route;
  const { plays } = run;

  if (run.hasFailed("interleaving") || (await siblingsOf(route)) === null) return;
  const repeats = (await acceptedOf(route, REPEATS_MAX[extent.isQuick ? "quick" : "whole"])) - 1;
  // With one place, the earlier races were for it.
  if (repeats < 1 || repeats === Infinity) return;
  const start = await startAfterRepeats(route, repeats);
  const [one, other] = [await nthOf(route, repeats + 1), await nthOf(route, repeats + 2)];
  if ((await plays.of([one], start)).play.open.length > 0) return;
  await plays.of([one, other], start);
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
};

/** Makes the checkpoint after so many requests. */
export async function startAfterRepeats(route: JourneyRoute, repeats: number) {
  const { plays } = route.run;
  const story = `when ${counted(repeats, "such request")} had left room for one more`;
  await acceptedOf(route, repeats);
  await plays.target.settle(plays.quietMs, POLL_MS_MAX);
  plays.checkpoints.set(story, await plays.target.checkpoint());
  for (const number of [repeats + 1, repeats + 2]) await nthOf(route, number);
  return { story, start: { repeats } };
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
