/**
 * Finds a later request of the recorded test that repairs the wrong state of a trial,
 * such as a call to a reconciliation endpoint.
 */
import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { CellGap } from "../../../model/run/scorecard.ts";
import { siteOfDifference } from "../../../model/run/state-changes.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { Play } from "../play.ts";
import type { FixedRequest } from "../route-requests.ts";
import type { RouteSetting } from "../route-setting.ts";
import type { Checkpoint } from "../state/checkpoint.ts";

export interface Healer extends FixedRequest {
  /** The question that a repair raises, because a user may have sent this request. */
  readonly doubt?: CellGap;
}

export interface Wrong {
  readonly play: Play;
  /** The state of the stores at the end of the failed trial. */
  readonly ended: Checkpoint;
  readonly review: TrialReview;
}

/**
 * Names the request of `later` that repairs the state.
 * Pass only scheduled requests and webhooks: a user who overwrites a wrong value only hides it.
 */
export async function healerOf(setting: RouteSetting, later: readonly FixedRequest[], { play, ended, review }: Wrong) {
  const { target, requests, learnt, comparison, baselines, plays } = setting;
  const sequence = review.nearest.length === 0 ? [requests.main.name] : review.nearest;
  const before = comparison.differences(play.end.changes, (await baselines.of(sequence)).trial.end.changes, sequence);
  const sites = before.map(siteOfDifference);
  const named = sites.filter((site) => review.sites.some((one) => site.startsWith(one.replace(/^\S+ /, ""))));
  const wrong = named.length > 0 ? named : sites;
  // No later request can undo an extra call to a dependency.
  if (wrong.length === 0 || before.some(({ change, side }) => change.kind === "call" && side === "extra"))
    return undefined;
  for (const healer of later.filter(({ name }) => !sequence.includes(name))) {
    requests.set(healer.name, healer);
    await target.state.restore(ended, { ...plays.restoring, keepsTimes: true });
    const rest = new Play(setting, sequenceTrial("clean", [healer.name]), play.base);
    await rest.send([healer.name], 0);
    await target.waits.settle(learnt.quietMs, POLL_MS_MAX);
    const changes = await rest.look();
    if (rest.open.length > 0) continue;
    const expected = (await baselines.of([...sequence, healer.name], {}, { isPatient: true })).trial.end.changes;
    const left = comparison.differences(changes, expected, [...sequence, healer.name]);
    if (!left.some((one) => one.column === undefined || wrong.includes(siteOfDifference(one)))) return healer.name;
  }
  return undefined;
}

/** Drops the broken `rules` of a trial that hold again after the requests of `later`. */
export async function dropHealedRules(
  setting: RouteSetting,
  later: readonly FixedRequest[],
  play: Play,
  ended: Checkpoint,
) {
  const { rules, end } = play;
  const healers = later.filter(({ name }) => end.responses.every(({ member }) => member !== name));
  if (rules === undefined || end.brokenRules === undefined || healers.length === 0) return;
  await setting.target.state.restore(ended, { ...setting.plays.restoring, keepsTimes: true });
  for (const healer of healers) {
    setting.requests.set(healer.name, healer);
    await new Play(setting, sequenceTrial("clean", [healer.name]), play.base).send([healer.name], 0);
    await setting.target.waits.drain(setting.learnt.quietMs);
    await setting.target.waits.settle(setting.learnt.quietMs, POLL_MS_MAX);
  }
  const left = (await rules.read()).map(({ rule }) => rule);
  rules.healed.push(...end.brokenRules.flatMap(({ rule }) => (left.includes(rule) ? [] : rule)));
  rules.excuse(rules.healed);
  play.noteRules();
}
