/**
 * A play runs one trial on a checkpoint: it restores the stores, sends the requests, and reads what has changed. A
 * restore is fast and exact, so each trial begins in the same state and needs no objects of its own.
 *
 * Take the trial "kill `POST /orders` after its commit".
 *
 * 1. restorable-target.ts restores the checkpoint from before the request.
 * 2. play-steps.ts sends the request. gate.ts sees each statement and call, and stops at that commit for the kill.
 * 3. ending/ lets the client retry, waits for jobs, and ages stored times so that leases run out.
 * 4. The judge compares the end with the clean plays of clean-plays.ts. Here the retry has made a second order.
 * 5. That may be chance. So a control shows that a clean play still works, and a second play must fail too.
 * 6. explain-failure.ts looks for a harmless reason, such as a sweep that repairs it later.
 *
 * This file leads those steps for one route. It never imports the judge, and asks it through `RouteJudge`.
 */

import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { RouteJudge } from "../../model/run/route-judge.ts";
import type { CellGap, SituationId } from "../../model/run/scorecard.ts";
import type { TrialFamily } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { missedGap } from "../../model/run/trial-situation.ts";
import { isExtra } from "../../model/run/wrong-place.ts";
import { redacted } from "../../model/target/secrets.ts";
import type { CleanPlays } from "./clean/clean-plays.ts";
import { learnKeptTimes } from "./clean/kept-times.ts";
import { isWrong } from "./ending/ending.ts";
import type { Findings, NamedPlan } from "./findings.ts";
import { explainFailure } from "./follow-up/explain-failure.ts";
import { hasRecovered, secondPlay } from "./follow-up/second-play.ts";
import type { FixedRequest, Play } from "./play.ts";
import { reachedPlay } from "./reached-play.ts";
import { type Facts, groupOf, trialsApart } from "./recorded-group.ts";
import { type Played, TrialPlayer } from "./trial-player.ts";
import { Turn } from "./turn.ts";

export class RouteRun {
  readonly plays: CleanPlays;
  readonly facts: Facts;
  /** Without the clean ones. */
  trials: RouteTrial[] = [];
  readonly omitted = new Set<string>();
  readonly gaps: CellGap[] = [];
  /** The next writing requests of the journey, which may repair what a fault has left. */
  later: readonly FixedRequest[] = [];
  readonly findings: Findings;
  readonly turn = new Turn<Played | null>();
  /** The number of the last play in which the recorded request did its work. */
  #provenIn = 0;
  readonly player = new TrialPlayer(this);

  constructor(plays: CleanPlays, facts: Facts, findings: Findings) {
    this.findings = findings;
    this.plays = plays;
    this.facts = { ...facts };
  }

  get name(): string {
    return this.plays.main.name;
  }

  record(): RouteGroup {
    return groupOf(this);
  }

  /** Keeps the trials on an earlier recording. */
  takeOver(earlier: RouteRun): void {
    const record = earlier.record();
    this.trials = [...trialsApart(record)];
    this.facts.requests = { ...record.facts.requests };
    this.gaps.push(...earlier.gaps);
    if (earlier.facts.keyLife) this.facts.keyLife = earlier.facts.keyLife;
    for (const text of earlier.omitted) this.omitted.add(text);
  }

  get judge(): RouteJudge {
    const { routeJudge } = this.plays.tools.stage;
    if (routeJudge === undefined) throw new Error("a trial on a checkpoint needs the judge");
    return routeJudge;
  }

  /** The request has no effect, such as a page that fills a cache. */
  get writesOnlyRecords(): boolean {
    const { records } = this;
    return this.plays.trials[0]?.end.changes.every(({ place }) => records.includes(place)) ?? false;
  }

  /** The places that the request writes, and that are logs, caches, or records of keys. */
  get records(): readonly string[] {
    return this.judge.recordsOf(this.record());
  }

  /** Tells the scorecard why a cell of this route lacks trials. */
  noteGap(situation: SituationId, kind: CellGap["kind"], reason: string): void {
    this.gaps.push({ situation, kind, reason: redacted(reason, this.plays.tools.stage.secrets) });
  }

  noteMissed(plan: TrialPlan): void {
    this.gaps.push(missedGap(this.player.situationOf(plan), redacted(plan.words, this.plays.tools.stage.secrets)));
  }

  /** The first play with this reference has only met the late write of another trial. */
  explain(reference: string): void {
    this.trials = this.trials.map((one) =>
      one.reference === reference ? { ...one, end: { ...one.end, isExplained: true } } : one,
    );
  }

  hasFailed(family: TrialFamily): boolean {
    return this.findings.hasFailed(family);
  }

  /** Throws `ControlLost`. */
  control(): Promise<void> {
    return this.player.control();
  }

  /**
   * Runs trials, and checks that the recorded request still works after them. With an expired token, each trial would be
   * refused and look right.
   */
  async controlled(work: () => Promise<void>): Promise<void> {
    const { tools, target, restoring } = this.plays;
    const { trialPlans } = tools.stage.state;
    if (target.hasMemory && target.lastPlayed !== this.name && !restoring.restarts) await this.control();
    this.#provenIn = trialPlans.size;
    await work();
    if (this.#provenIn < trialPlans.size) await this.control();
  }

  /** Null: it was not reached, or a trial like it has run into a timeout. `isGuess`: its point may not exist. */
  async try(plan: TrialPlan, { isGuess = false } = {}): Promise<Played | null> {
    if (!this.findings.wouldHang(this.player.named(plan))) return this.turn.play(plan, () => this.#try(plan, isGuess));
    this.noteGap(
      this.player.situationOf(plan),
      "limit",
      "a failure of this route makes requests hang. Repair it first",
    );
    return null;
  }

  async #try(plan: TrialPlan, isGuess = false): Promise<Played | null> {
    const { findings } = this;
    for (const sequence of plan.expects ?? []) await this.plays.of(sequence, plan);
    const first = await reachedPlay(this.player, plan, isGuess);
    if (first === "missed") this.noteMissed(plan);
    if (typeof first === "string") return null;
    const { stage } = this.plays.tools;
    const hasWorked = first.review.level === "right" && first.play.open.length === 0 && plan.story === undefined;
    if (hasWorked && first.review.nearest.includes(this.name)) this.#provenIn = stage.state.trialPlans.size;
    if (first.play.stoppedAfter !== undefined) findings.stops.add(first.play.stoppedAfter);
    const endedAtMs = Date.now();
    const last = await this.#decide(plan, first);
    if (last !== null && !isWrong(last.review)) this.#noteForLateWrites(plan, first, last, endedAtMs);
    return last;
  }

  /** A trial that has ended right may cause a late write. One with a surplus in only its first play may have met one. */
  #noteForLateWrites(plan: TrialPlan, { play }: Played, last: Played, atMs: number): void {
    const [route, { strays }] = [this.name, this.plays.target];
    if (last.play !== play && !play.end.isExplained) {
      const wrong = this.player.wrongWritesOf(play).filter(isExtra);
      strays.noteObservation({ route, wrong, atMs, victim: play.trial.marker }, play.base.atMs);
    }
    strays.noteTrial({ route, plan, beganAtMs: last.play.base.atMs });
  }

  /** Keeps the first play, and gives it a second one if it looks wrong in a new way. */
  async #decide(plan: TrialPlan, first: Played): Promise<Played | null> {
    const { findings } = this;
    const trial = this.player.named(plan);
    const review = this.#isSeen(trial, first.review) ? first.review : await this.player.reviewInFull(first);
    if (review.level === "note") findings.add(trial, review);
    const mayConfirm = !findings.hasEnoughLike(trial) || this.#failsGate(trial, review);
    const isNew = isWrong(review) && !this.#isSeen(trial, review) && mayConfirm;
    if (isNew && (await this.#isCausedByAge(plan, first.play))) return this.#try(plan);
    if (!isNew && this.#isBesideFailure(trial, review)) first.play.end.isUnconfirmed = true;
    const second = isNew ? await this.confirm(plan, { ...first, review }) : null;
    if (second !== null && hasRecovered(second, review)) first.play.end.isExplained = true;
    this.trials.push(first.play.record());
    if (second === null) return { ...first, review };
    findings.add(trial, second.review);
    if (isWrong(second.review) || second.play.end.healedBy) findings.add(trial, review);
    // Work that may only be late must not end the search for a failure.
    if (second.review.level === "failure" && !second.play.end.storedIn) {
      const stillFails = (): boolean => this.player.review(second.play).level === "failure";
      findings.addFailure({ ...trial, wrong: second.review.wrong, isSlow: second.play.isHanging, stillFails });
      this.plays.tools.stage.trialWatch?.fail(this.record());
    }
    return second;
  }

  /** A second play would tell nothing new. */
  #isSeen(trial: NamedPlan, review: TrialReview): boolean {
    const { findings } = this;
    return (
      findings.followsFromFailure(trial, review) || (findings.has(trial, review) && !this.#failsGate(trial, review))
    );
  }

  /** It looks wrong where another trial of its family has failed, so it may be the same defect or another one. */
  #isBesideFailure(trial: NamedPlan, review: TrialReview): boolean {
    const { findings } = this;
    return review.wrong.length > 0 && findings.hasFailedLike(trial) && !findings.followsFromFailure(trial, review);
  }

  /** The other failures of its family are known, and this one would not be. */
  #failsGate(trial: NamedPlan, review: TrialReview): boolean {
    const { trialWatch } = this.plays.tools.stage;
    if (!this.#isBesideFailure(trial, review)) return false;
    return trialWatch?.isUnknown?.(this.facts.route, trial.identity, review.wrong) ?? false;
  }

  /** The second play, which alone can fail a route. It follows a control, and has all waits. */
  async confirm(plan: TrialPlan, first?: Played): Promise<Played | null> {
    await this.control();
    const second = await secondPlay(this.player, plan, first);
    if (second === null) {
      this.noteMissed(plan);
      return null;
    }
    const { play } = second;
    if (isWrong(second.review)) await explainFailure(this.player, plan, second);
    this.trials.push(play.record());
    return { play, review: this.player.review(play) };
  }

  /** True: the play was wrong only because a stored time has aged. That column no longer ages. */
  async #isCausedByAge(plan: TrialPlan, wrong: Play): Promise<boolean> {
    if (plan.kind !== "fault") return false;
    const kept = await learnKeptTimes(this.plays, wrong, async () => {
      const played = await this.player.play(plan, false);
      return played && !isWrong(await this.player.reviewInFull(played)) ? played.play : null;
    });
    const reason = "because the service recovers rightly only if those values stay as they are";
    if (kept.length > 0)
      this.omitted.add(`the trials of ${this.facts.route} did not age ${kept.join(", ")}, ${reason}`);
    return kept.length > 0;
  }
}
