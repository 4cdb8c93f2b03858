/** Plays one trial to its end, and asks the judge about it. */

import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteJudge } from "../../model/run/route-judge.ts";
import type { SituationId } from "../../model/run/scorecard.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { situationOfFamily } from "../../model/run/trial-situation.ts";
import { membersIn } from "../../plan/trials/trial-steps.ts";
import { PlayLines } from "../../runner/trace/play-lines.ts";
import { identityOf } from "../trials/plans/identify-trial.ts";
import { isWrong } from "./ending/ending.ts";
import { sendRepeat } from "./ending/final-repeat.ts";
import { playToTheEnd } from "./ending/play-end.ts";
import type { Findings, NamedPlan } from "./findings.ts";
import { hasKill } from "./findings.ts";
import { type FixedRequest, type Play, TOO_MANY_REQUESTS } from "./play.ts";
import { takeSteps } from "./play-steps.ts";
import { groupOf, type RouteSoFar } from "./recorded-group.ts";
import type { RestoreOptions } from "./restorable-target.ts";

export interface Played {
  readonly play: Play;
  readonly review: TrialReview;
}

interface PlayedRoute extends RouteSoFar {
  readonly findings: Findings;
  readonly judge: RouteJudge;
  /** The next writing requests of the journey, which may repair what a fault has left. */
  readonly later: readonly FixedRequest[];
}

export class TrialPlayer {
  readonly route: PlayedRoute;
  /** A duplicate gets 429 even from a fresh process, so that is no rate limit. */
  #refusesWith429 = false;

  constructor(route: PlayedRoute) {
    this.route = route;
  }

  /** Null: a point was not reached, or the play proves nothing. */
  async play(plan: TrialPlan, isSecond: boolean, options: RestoreOptions = {}): Promise<Played | null> {
    const { name, plays, facts, findings } = this.route;
    const play = await plays.begin(plan, options);
    const trial = this.named(plan);
    play.end.identity = trial.identity;
    play.end.situation = this.situationOf(plan);
    if (isSecond) play.end.isSecondPlay = true;
    using _ = isSecond ? PlayLines.of(plays.tools.stage)?.during(play.trial.marker) : undefined;
    if (!(await takeSteps(play, 0))) return null;
    const isRepeated = facts.isScheduled && facts.repeat?.effect !== "runs-again";
    const review = await playToTheEnd({
      play,
      review: () => {
        const found = this.review(play);
        for (const site of found.sites) play.sitesOnTheWay.add(site);
        return found;
      },
      isKnown: (one) => findings.has(trial, one) || findings.followsFromFailure(trial, one),
      scheduled: isRepeated ? name : undefined,
      repeat: () => sendRepeat(play, plays),
    });
    if (play.isDoubtful) return null;
    const mayBeOfStart = review.places.some((place) => plays.target.startWrites.hasUnknownWriteAt(place));
    if (mayBeOfStart && (await plays.learnStartWrites())) return this.play(plan, isSecond, options);
    if (!play.hasMetRateLimit || this.#refusesWith429 || facts.repeat?.status === TOO_MANY_REQUESTS)
      return { play, review };
    if (!options.restarts) return this.play(plan, isSecond, { restarts: true });
    this.#refusesWith429 = play.open.length === 0;
    return this.#refusesWith429 ? { play, review } : null;
  }

  /** Plays the further clean sequences that may explain the trial, the cheap ones first. */
  async reviewInFull({ play, review: { sequences } }: Played): Promise<TrialReview> {
    const { plays } = this.route;
    const { plan } = play.trial;
    const isOpen = (): boolean => isWrong(this.review(play));
    for (const sequence of sequences) if (this.review(play).level !== "right") await plays.of(sequence, plan);
    const { nearest } = this.review(play);
    if (isOpen()) {
      const [one, twin] = [await plays.of(nearest, plan), await plays.of(nearest, plan, { skipsIds: true })];
      plays.learnVarying(one.trial.end.changes, twin.trial.end.changes, { members: nearest });
    }
    if (this.review(play).hasOtherValue) await plays.learnFromOtherReplica(nearest, plan);
    const hasJobs = plays.target.polls.size > 0;
    for (const sequence of sequences)
      if (hasJobs && sequence.length > 0 && isOpen()) await plays.of(sequence, plan, { isPatient: true });
    const { agedMs } = play.end;
    if (agedMs !== undefined && isOpen()) await plays.of(this.review(play).nearest, plan, { agedMs });
    return this.review(play);
  }

  named(plan: TrialPlan): NamedPlan {
    const requests = Object.fromEntries(this.route.plays.requests);
    return { plan, identity: identityOf(plan, { route: this.route.facts.route, requests }) };
  }

  situationOf(plan: TrialPlan): SituationId {
    const { requests } = this.route.plays;
    // Without a fingerprint in the contract, another payload is played as a repeat.
    const isOtherPayload =
      plan.kind === "repeat" && plan.steps.flatMap(membersIn).some((one) => requests.get(one)?.otherField);
    return isOtherPayload ? "payload" : situationOfFamily(this.named(plan).identity.family, hasKill(plan));
  }

  review(play: Play): TrialReview {
    return this.route.judge.review(groupOf(this.route), play.record());
  }
}
