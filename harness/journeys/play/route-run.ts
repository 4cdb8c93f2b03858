/**
 * Runs the trials of one route. A play is one run of a trial: it restores the stores from a checkpoint, sends the
 * requests, and reads what has changed. So each trial begins in the same state, and needs no test data of its own.
 *
 * Take the trial "kill `POST /orders` after its commit".
 *
 * 1. service/ restores the checkpoint from before the request.
 * 2. steps/ sends the request. gate/ intercepts each statement and call, and pauses at that commit for the kill.
 * 3. ending/ lets the client retry, waits for jobs, and backdates timestamps so that leases expire.
 * 4. The judge compares the changes (state/) with those in baselines/. Here the retry has made a second order.
 * 5. To rule out chance, a control run must pass without a fault, and a confirmation run must fail again.
 * 6. follow-up/ looks for a harmless explanation, such as a recovery task that repairs the state later.
 *
 * This folder never imports the judge, and asks it through `RouteJudge`.
 */

import type { TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { RouteJudge } from "../../model/run/route-judge.ts";
import { joinedMeasures } from "../../model/run/route-measures.ts";
import type { CellGap } from "../../model/run/scorecard.ts";
import type { TrialFamily } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { missedGap } from "../../model/run/trial-situation.ts";
import { isExtra } from "../../model/run/wrong-place.ts";
import { redacted } from "../../model/target/secrets.ts";
import { candidateIdOf, type PlannedTrial } from "../plans/planned-trial.ts";
import { learnSlowPolls } from "./background/slow-polls.ts";
import { probeCalls } from "./baselines/doubled-calls.ts";
import { CandidateLog, type CandidateName } from "./candidate-log.ts";
import { isWrong } from "./ending/ending.ts";
import type { Findings, NamedPlan } from "./findings.ts";
import { isCausedByAge } from "./follow-up/aged-values.ts";
import { judgeDoubledCall } from "./follow-up/doubled-call.ts";
import { explainFailure } from "./follow-up/explain-failure.ts";
import type { Healer } from "./follow-up/healing.ts";
import { isMinorLoss } from "./follow-up/minor-loss.ts";
import { hasMovedKey } from "./follow-up/moved-keys.ts";
import { hasRecovered, secondPlay } from "./follow-up/second-play.ts";
import type { Play } from "./play.ts";
import { OPTIONAL_STEP, reachedPlay } from "./reached-play.ts";
import { type Facts, groupOf, trialsApart } from "./recorded-group.ts";
import type { RouteSetting } from "./route-setting.ts";
import { type Played, TrialPlayer } from "./trial-player.ts";
import { reasonAfter } from "./trouble.ts";
import { Turn } from "./turn.ts";

/** The scorecard columns that cannot pass if trials ignore a call to a provider when they compare their results. */
const COMPARING = ["retry", "at-once", "races", "errors", "crash"] as const;

interface Controlling {
  readonly hasTrials?: boolean;
  isLast?(): boolean;
  mayWait?(): boolean;
}

export class RouteRun {
  readonly name: string;
  readonly setting: RouteSetting;
  readonly facts: Facts;
  /** The trials so far, without the baseline runs. */
  trials: RouteTrial[] = [];
  readonly omitted = new Set<string>();
  readonly gaps: CellGap[] = [];
  readonly candidates = new CandidateLog(this.gaps, (text) => redacted(text, this.setting.service.secrets));
  /** The later requests of the recorded test that may repair the state after a fault. */
  later: readonly Healer[] = [];
  readonly findings: Findings;
  readonly turn = new Turn<Played | null>();
  /** Whether nothing has shown that the request still worked at the end of the latest trials. */
  needsControl = false;
  /** The number of the latest run in which the recorded request was seen to work. */
  #provenIn = 0;
  /** The last play of the latest phase, unless that play or a control run has shown the request to work as recorded. */
  #unproven: Play | undefined;
  #hasProbedCalls = false;
  readonly player = new TrialPlayer(this);

  constructor(setting: RouteSetting, facts: Facts, findings: Findings) {
    this.findings = findings;
    this.name = setting.name;
    this.setting = setting;
    this.facts = { ...facts };
  }

  record(): RouteGroup {
    return groupOf(this);
  }

  /** Copies the results that this route got on an earlier recording of the same test. */
  takeOver(earlier: RouteRun): void {
    const record = earlier.record();
    this.trials = [...trialsApart(record)];
    this.facts.requests = { ...record.facts.requests };
    this.gaps.push(...earlier.gaps);
    this.facts.pairs = earlier.facts.pairs ?? [];
    Object.assign(this.facts, joinedMeasures(earlier.facts, this.facts));
    for (const text of earlier.omitted) this.omitted.add(text);
  }

  get judge(): RouteJudge {
    const { routeJudge } = this.setting.service;
    if (routeJudge === undefined) throw new Error("a trial on a checkpoint needs the judge");
    return routeJudge;
  }

  /** Whether the request writes only logs, caches, or idempotency keys, and so has no business effect. */
  get writesOnlyRecords(): boolean {
    const { records } = this;
    return this.setting.baselines.trials[0]?.end.changes.every(({ place }) => records.includes(place)) ?? false;
  }

  /** The logs, caches, and tables of idempotency keys that the request writes. */
  get records(): readonly string[] {
    return this.judge.recordsOf(this.record());
  }

  candidateOf(plan: TrialPlan): CandidateName {
    const { partner } = this.player.named(plan).identity;
    return { situation: this.player.situationOf(plan), id: candidateIdOf(plan), partner };
  }

  noteMissed(plan: TrialPlan): void {
    const { player } = this;
    const { secrets } = this.setting.service;
    const facts = {
      candidate: redacted(candidateIdOf(plan), secrets),
      identity: player.named(plan).identity,
      isRateLimited: player.wasRateLimited,
    };
    this.gaps.push(missedGap(player.situationOf(plan), redacted(plan.words, secrets), facts));
  }

  /** Marks a trial as having looked wrong only because of a delayed write from another trial. */
  explain(reference: string): void {
    this.trials = this.trials.map((one) =>
      one.reference === reference ? { ...one, end: { ...one.end, isExplained: true } } : one,
    );
  }

  hasFailed(family: TrialFamily): boolean {
    return this.findings.hasFailed(family);
  }

  /**
   * Whether a plain repeat has failed because it does all of the work again, even on the same replica. Any other form
   * of repeat then needs the same repair. After a lesser failure, it may show a defect of its own.
   */
  get ignoresRepeats(): boolean {
    if (!this.hasFailed("repeat") || this.facts.repeat?.effect !== "runs-again") return false;
    const [{ records }, changes] = [this, this.setting.baselines.trials[0]?.end.changes ?? []];
    // A second execution may set a column to the same value, so only new rows and calls tell.
    const added = changes.filter(
      ({ kind, place }) => (kind === "insert" || kind === "call") && !records.includes(place),
    );
    return this.findings.hasRepeatFailedAt(added.map(({ place }) => place));
  }

  /** Whether the latest play has shown that the recorded request still works. */
  get hasJustWorked(): boolean {
    const { plays, target, service } = this.setting;
    if (this.#provenIn === service.state.trialPlans.size) return true;
    return !target.hasMemory && plays.latest !== undefined && plays.latest.hasTakenEffect(this.name);
  }

  /** Checks that the request still behaves as recorded without a fault. Throws `ControlLost` otherwise. */
  async control(): Promise<void> {
    await this.player.control();
    await this.#judgeDoubledCalls();
    [this.#unproven, this.needsControl] = [undefined, false];
  }

  /**
   * Runs trials, and checks that the recorded request still works after them. With an expired token, each trial would be
   * refused and look right. A last play in which the request took effect shows that as well as a control run does.
   * The route's last phase needs more, because its ticks are then final.
   * If `mayWait` says so, the check is left to the caller, who reads `needsControl`.
   */
  async controlled(work: () => Promise<void>, { hasTrials = true, isLast, mayWait }: Controlling = {}): Promise<void> {
    const { name, service, target, plays } = this.setting;
    const { trialPlans } = service.state;
    if (hasTrials && target.hasMemory && target.lastPlayed !== name && !plays.restoring.restarts) await this.control();
    const before = trialPlans.size;
    if (hasTrials) await this.tryBaselineBreaches();
    await work();
    if (hasTrials) await this.tryBaselineBreaches();
    if (trialPlans.size === before && this.#unproven === undefined) return;
    if (trialPlans.size > before) this.#unproven = this.#provenIn < trialPlans.size ? plays.latest : undefined;
    const isShown = this.#unproven?.hasTakenEffect(name) && !target.hasMemory && isLast?.() === false;
    this.needsControl = this.#unproven !== undefined && !isShown;
    if (this.needsControl && (target.hasMemory || !mayWait?.())) await this.control();
  }

  /**
   * Some baseline runs look wrong without any fault: they made an outgoing call twice, or seemed to break one of the
   * target file's `rules`. This repeats each such run as a trial, to confirm the defect.
   */
  async tryBaselineBreaches(): Promise<void> {
    const { breaches, target, requests } = this.setting;
    await this.#judgeDoubledCalls();
    for (const plan of breaches.plans()) {
      const { play } = (await this.#try(plan)) ?? {};
      if (!play?.end.isSecondPlay) continue;
      for (const { rule } of play.end.brokenRules ?? []) breaches.confirmed.add(rule);
      // This includes the rules that a later request repairs, because each trial would break those too.
      const rules = [...(play.end.brokenRules ?? []).map(({ rule }) => rule), ...(play.rules?.healed ?? [])];
      if (!breaches.isPlainCheck(plan)) continue;
      target.noise.brokenRules.set(requests.main.route, [...breaches.brokenBy([this.name]), ...rules]);
    }
  }

  /**
   * Runs and judges a trial. Returns null if it missed its breakpoint, would hang, or is settled by a rule. With
   * `isGuess`, a missed breakpoint is not reported.
   */
  async try(plan: PlannedTrial, { isGuess = false } = {}): Promise<Played | null> {
    if (plan.settledBy) this.candidates.settle(this.candidateOf(plan), plan.settledBy);
    else if (this.findings.wouldHang(this.player.named(plan)))
      this.candidates.leaveOpen(this.candidateOf(plan), "a failure of this route makes requests hang. Repair it first");
    else
      return this.turn.play(plan, () => this.#try(plan, isGuess).catch((error) => this.#leaveUndecided(plan, error)));
    return null;
  }

  #leaveUndecided(plan: TrialPlan, error: unknown): null {
    this.candidates.leaveOpen(this.candidateOf(plan), reasonAfter(error, this.setting.target), { blocksPass: true });
    return null;
  }

  async #try(given: TrialPlan, isGuess = false): Promise<Played | null> {
    const plan = this.findings.fitted(given);
    for (const sequence of plan.expects ?? []) await this.setting.baselines.of(sequence, plan);
    const first = await reachedPlay(this.player, plan, isGuess);
    if (first === "missed") this.noteMissed(plan);
    if (first === "absent") this.candidates.settle(this.candidateOf(plan), OPTIONAL_STEP);
    if (typeof first === "string") return null;
    return this.#postpones(plan, first) ? first : this.#conclude(plan, first);
  }

  /**
   * If the trial lost only a minor effect, such as a notification, postpones the run that confirms the failure. Returns
   * whether it did. The trial counts as undecided until then.
   */
  #postpones(plan: TrialPlan, first: Played): boolean {
    const { postponed } = this.turn;
    if (postponed === undefined || !isWrong(first.review)) return false;
    const clean = this.setting.baselines.trials[0]?.end.changes ?? [];
    if (!isMinorLoss(first.review, clean, this.judge.bookingsIn(this.record(), clean))) return false;
    const note = `after an error, ${this.facts.route} seemed to lose ${first.review.places.join(", ")}. The run ended before the restart that decides this`;
    this.omitted.add(note);
    postponed.push(() => this.#conclude(plan, first).then(() => this.omitted.delete(note)));
    return true;
  }

  /**
   * Runs a trial for another environment. Returns false, and records nothing, if it misses its breakpoint or is wrong
   * twice. That environment then plays it in its order, so the same trial shows a defect in each run.
   */
  async tryUnlessWrong(given: TrialPlan): Promise<boolean> {
    const [{ player }, plan] = [this, this.findings.fitted(given)];
    const first = this.findings.wouldHang(player.named(plan)) ? null : await player.play(plan, false);
    if (first === null) return false;
    if (isWrong(await player.reviewInFull(first))) {
      const again = await player.play(plan, false);
      if (again === null || isWrong(await player.reviewInFull(again))) return false;
    }
    await this.turn.play(given, () => this.#conclude(plan, first));
    return true;
  }

  async #conclude(plan: TrialPlan, first: Played): Promise<Played | null> {
    const { findings } = this;
    const { service } = this.setting;
    const hasWorked = first.review.level === "right" && first.play.open.length === 0 && plan.story === undefined;
    if (hasWorked && first.review.nearest.includes(this.name)) this.#provenIn = service.state.trialPlans.size;
    if (first.play.stoppedAfter !== undefined) findings.stops.add(first.play.stoppedAfter);
    const endedAtMs = Date.now();
    const last = await this.#decide(plan, first);
    if (last !== null && isWrong(last.review) && first.play.stoppedAfter !== undefined)
      findings.wrongStops.add(first.play.stoppedAfter);
    if (last !== null && !isWrong(last.review)) this.#noteForLateWrites(plan, first, last, endedAtMs);
    return last;
  }

  /**
   * Records a passed trial as a possible source of delayed writes.
   * Extra rows in only its first run may be such a write from another trial.
   */
  #noteForLateWrites(plan: TrialPlan, { play }: Played, last: Played, atMs: number): void {
    const [route, { strays }] = [this.name, this.setting.target];
    if (last.play !== play && !play.end.isExplained) {
      const wrong = this.player.wrongWritesOf(play).filter(isExtra);
      strays.noteObservation({ route, wrong, atMs, victim: play.trial.marker }, play.base.atMs);
    }
    strays.noteTrial({ route, plan, beganAtMs: last.play.base.atMs });
  }

  /** Records the first run of a trial, and runs it again for confirmation if it looks wrong in a new way. */
  async #decide(plan: TrialPlan, first: Played): Promise<Played | null> {
    const { findings } = this;
    const trial = this.player.named(plan);
    const review = this.#isSeen(trial, first.review) ? first.review : await this.player.reviewInFull(first);
    if (review.level === "note") findings.add(trial, review);
    const mayConfirm = !findings.hasEnoughLike(trial, review) || this.#failsGate(trial, review);
    const isNew = isWrong(review) && !this.#isSeen(trial, review) && mayConfirm;
    if (isNew && (await isCausedByAge(this.player, plan, { ...first, review }))) return this.#try(plan);
    if (isNew && (await hasMovedKey(this.player, plan, { ...first, review }))) return null;
    if (!isNew && this.#isBesideFailure(trial, review)) first.play.end.isUnconfirmed = true;
    const second = isNew ? await this.confirm(plan, { ...first, review }) : null;
    if (second !== null && hasRecovered(second, review)) first.play.end.isExplained = true;
    this.trials.push(first.play.record());
    if (second === null) return { ...first, review };
    findings.add(trial, second.review);
    if (isWrong(second.review) || second.play.end.healedBy) findings.add(trial, review);
    // Unfinished work that may still complete is not recorded as a failure, so later trials are still confirmed.
    if (second.review.level === "failure" && !second.play.end.storedIn) this.#noteFailure(trial, second);
    return second;
  }

  #noteFailure(trial: NamedPlan, { play, review }: Played): void {
    const stillFails = (): boolean => this.player.review(play).level === "failure";
    const situation = this.player.situationOf(trial.plan);
    const { wrong, columns } = review;
    this.findings.addFailure({ ...trial, situation, wrong, columns, isSlow: play.isHanging, stillFails });
    this.setting.service.trialWatch?.fail(this.record(), Date.now() - play.base.atMs);
  }

  async #judgeDoubledCalls(): Promise<void> {
    for (const doubled of this.setting.target.noise.doubledCallsOf(this.name).values()) {
      if (!doubled.isOpen) continue;
      const found = await judgeDoubledCall(this.player, doubled);
      doubled.isOpen = false;
      const id = doubled.call.place;
      for (const situation of doubled.recurs ? COMPARING : [])
        this.candidates.leaveOpen(
          { situation, id },
          `the calls to ${id} were not compared, because baselines differ in them`,
        );
      if (found && "play" in found) {
        this.trials.push(found.play.record());
        this.#noteFailure(this.player.named(found.play.trial.plan), found);
      } else if (found) this.gaps.push(found);
    }
  }

  /**
   * Checks whether the service sometimes repeats an outgoing call even without a fault. `places` are the routes of
   * providers that were called. The check runs at most once for this route.
   */
  async probeCalls(places: readonly string[]): Promise<void> {
    const { changes } = (await this.setting.baselines.of([this.name])).trial.end;
    const isAboutCall = changes.some(({ kind, place }) => kind === "call" && places.includes(place));
    if (!isAboutCall || this.#hasProbedCalls || this.setting.plays.restoring.restarts) return;
    this.#hasProbedCalls = true;
    await probeCalls(this.setting, changes);
  }

  /** Whether earlier trials have already shown this result, so that confirming it would add nothing. */
  #isSeen(trial: NamedPlan, review: TrialReview): boolean {
    const { findings } = this;
    return (
      findings.followsFromFailure(trial, review) || (findings.has(trial, review) && !this.#failsGate(trial, review))
    );
  }

  /** Whether the trial looks wrong after a similar trial has failed, so that it may show the same defect or a new one. */
  #isBesideFailure(trial: NamedPlan, review: TrialReview): boolean {
    const { findings } = this;
    return review.wrong.length > 0 && findings.hasFailedLike(trial) && !findings.followsFromFailure(trial, review);
  }

  /**
   * Whether this result could fail CI although similar failures do not, because it is not among the known failures, or
   * may be absent on the merge base.
   */
  #failsGate(trial: NamedPlan, review: TrialReview): boolean {
    const { trialWatch } = this.setting.service;
    if (!this.#isBesideFailure(trial, review) || this.findings.hasFailedAs(trial, review)) return false;
    const played = { ...trial.identity, columns: [...(review.columns ?? [])] };
    return trialWatch?.isUnknown?.(this.facts.route, played, review.wrong) ?? false;
  }

  /** Reruns a suspicious trial after a control run, with all waits. Only this confirmation can fail a route. */
  async confirm(plan: TrialPlan, first?: Played): Promise<Played | null> {
    if (!first?.review.isFinal) await learnSlowPolls(this.setting);
    await this.control();
    if (first) await this.probeCalls(first.review.places);
    const second = await secondPlay(this.player, plan, first);
    if (second === null) {
      if (this.player.missedPlay) this.noteMissed(plan);
      return null;
    }
    const { play } = second;
    if (isWrong(second.review)) await explainFailure(this.player, plan, second);
    const hasHealedRule = (play.rules?.healed.length ?? 0) > 0;
    for (const { name, doubt } of this.later)
      if (doubt && (hasHealedRule || name === play.end.healedBy))
        this.gaps.push({ ...doubt, situation: this.player.situationOf(plan) });
    for (const rule of play.rules?.healed ?? [])
      this.omitted.add(
        `after ${this.facts.route}, the rule ${rule} may hold only once a later webhook or scheduled request has come`,
      );
    this.trials.push(play.record());
    return { play, review: this.player.review(play) };
  }
}
