/**
 * Reports a call to a provider that the service sometimes makes twice without any fault. By default, the route fails if
 * the call has an amount and the doubling recurs. Otherwise the report may ask the user whether it is a defect.
 */

import { type AskedGap, BOUND_NAMES, EFFECT, type EffectBound } from "../../../model/run/effect-bound.ts";
import { plainPlaces } from "../../../model/run/plain-places.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { inTurn, trialOf } from "../../../model/run/trial-steps.ts";
import { valueFor } from "../../../model/target/journeys.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { DoubledCall } from "../baselines/noise.ts";
import { groupOf } from "../recorded-group.ts";
import type { Played, TrialPlayer } from "../trial-player.ts";

/** How many plays may try to reproduce the doubled call, to get its trace for the report. */
const PLAYS_MAX = 30;

/**
 * Judges a call that the service sometimes makes twice. Returns a failed run that shows the extra call, or an entry for
 * the report that leaves the case open. Returns undefined if the call is allowed, or may be harmless.
 */
export async function judgeDoubledCall(
  player: TrialPlayer,
  doubled: DoubledCall,
): Promise<Played | AskedGap | undefined> {
  const { name, setting, facts, judge } = player.route;
  const { target, secrets } = setting.service;
  const { call, recurs } = doubled;
  const answer = valueFor(facts.route, target.file.journeys?.[facts.journey]?.equalEffects);
  const group = groupOf(player.route);
  const [booking] = judge.bookingsIn({ ...group, facts: { ...group.facts, varying: {} } }, [call]);
  if (booking === undefined && recurs) setting.target.noise.unsteady.add(call.place);
  if (booking === undefined || answer === "allowed") return undefined;
  const bound = boundOf(doubled, (column) => `${call.place}.${column}` in setting.comparison.varying);
  const alone = trialOf("variation", inTurn([name]), { phrases: [`${name} alone`], expects: [[]] });
  const mustFail = answer === "once" || (recurs && Object.keys(booking.cells ?? {}).length > 0);
  const failed = mustFail && (await failedPlay(player, { ...alone, bound, isIntermittent: true }));
  if (failed) return failed;
  const breach = redacted(plainPlaces(bound.words.replace(EFFECT, () => call.place)), secrets);
  const gap = { situation: "retry", candidate: breach } as const;
  if (answer === "once") return { ...gap, kind: "undecided", reason: `${breach}. No further play could confirm that` };
  const reason = `${BOUND_NAMES.equalEffects} may be wrong: answer the question`;
  return {
    ...gap,
    kind: facts.acceptsQuestions ? "limit" : "undecided",
    reason,
    asked: { kind: "equalEffects", breach },
  };
}

function boundOf({ call: { place, cells }, usual }: DoubledCall, varies: (column: string) => boolean): EffectBound {
  const steady = Object.fromEntries(Object.entries(cells).filter(([column]) => !varies(column)));
  const words = `one request sometimes repeats its call to ${EFFECT}, and each call takes effect`;
  return { kind: "equalEffects", effects: [{ place, cells: steady }], most: usual, words };
}

async function failedPlay(player: TrialPlayer, plan: TrialPlan): Promise<Played | undefined> {
  await player.route.setting.baselines.of([]);
  for (let left = PLAYS_MAX; left > 0; left -= 1) {
    const played = await player.play(plan, true);
    if (played?.review.level === "failure") return played;
  }
  return undefined;
}
