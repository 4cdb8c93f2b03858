/** Runs the trials of one group on its checkpoints, and confirms each that looks wrong by a second play. */

import type { RouteFacts, TrialEnd, TrialReview } from "../../model/run/route-facts.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import type { RouteJudge } from "../../model/run/route-judge.ts";
import type { TrialFamily } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { baseNameOf } from "../../model/run/writes.ts";
import { redacted } from "../../model/target/secrets.ts";
import { rulesOf } from "../../runner/tables/table-rules.ts";
import { PlayLines } from "../../runner/trace/play-lines.ts";
import { shortName } from "../../store-proxy/statement-watch.ts";
import { identityOf } from "../trials/plans/identify-trial.ts";
import type { CleanPlays } from "./clean-plays.ts";
import { sendRepeat } from "./ending/final-repeat.ts";
import { isWrong, PATIENT_POLL_MS_MAX, playToTheEnd } from "./ending/play-end.ts";
import { expiredTokenIn } from "./expired-token.ts";
import type { Findings, NamedPlan } from "./findings.ts";
import { healerOf } from "./healing.ts";
import { learnKeptTimes } from "./kept-times.ts";
import { placeOfStoredWork } from "./late-recovery.ts";
import { type FixedRequest, type Play, TOO_MANY_REQUESTS } from "./play.ts";
import { takeSteps } from "./play-steps.ts";
import { jobsIn } from "./queue-jobs.ts";
import { conditionsOf } from "./race-conditions.ts";
import type { RestoreOptions } from "./restorable-target.ts";
import { Turn } from "./turn.ts";

/** A burst can miss its race. */
const SECOND_PLAYS = { burst: 8, other: 2 };
const TIMER_TIMES = 4;

type Facts = Omit<RouteFacts, "onceBy" | "varying" | "varyingWith">;

export interface Played {
  readonly play: Play;
  readonly review: TrialReview;
}

/** A clean play no longer equals the recording, even after a restart. */
export class ControlLost extends Error {}

export class RouteRun {
  readonly plays: CleanPlays;
  readonly facts: { -readonly [Key in keyof Facts]: Facts[Key] };
  /** Without the clean ones. */
  trials: RouteTrial[] = [];
  readonly omitted = new Set<string>();
  readonly missedTrials = new Set<string>();
  /** The next writing requests of the journey, which may repair what a fault has left. */
  later: readonly FixedRequest[] = [];
  readonly findings: Findings;
  readonly turn = new Turn<Played | null>();
  /** The number of the last play in which the recorded request did its work. */
  #provenIn = 0;
  /** A duplicate gets 429 even from a fresh process, so that is no rate limit. */
  #refusesWith429 = false;

  constructor(plays: CleanPlays, facts: Facts, findings: Findings) {
    this.findings = findings;
    this.plays = plays;
    this.facts = { ...facts };
  }

  get name(): string {
    return this.plays.main.name;
  }

  record(): RouteGroup {
    const { requests, target, tools } = this.plays;
    const { file } = tools.stage.target;
    const onceBy = [...requests.values()].flatMap((one) => (one.onceBy ? [[one.name, one.onceBy] as const] : []));
    const members = [...requests.values()].map(({ name, route, otherField }) => [name, { route, otherField }] as const);
    return {
      name: this.name,
      kind: "journey",
      members: [...requests.keys()],
      restored: {
        ...this.facts,
        onceBy: Object.fromEntries(onceBy),
        requests: { ...this.facts.requests, ...Object.fromEntries(members) },
        missedTrials: [...this.missedTrials].map((one) => redacted(one, tools.stage.secrets)),
        varying: this.plays.varying,
        varyingWith: this.plays.varyingWith,
        ...(this.facts.evidence && { evidence: { ...this.facts.evidence, polled: this.#polled } }),
      },
      measures: {},
      trials: [...this.plays.trials, ...this.trials],
      rules: rulesOf(file),
      tables: [],
      dependencies: Object.keys(file.dependencies ?? {}),
      queries: [],
      ignoredFields: null,
      omitted: [...this.omitted].map((one) => redacted(one, tools.stage.secrets)),
      obstacles: [],
      isQuiet: true,
      hasBackgroundWork: target.polls.size > 0,
      ...(file.work?.comesBackMs !== undefined && { hasWaited: true }),
    };
  }

  /** Keeps the trials on an earlier recording. */
  takeOver(earlier: RouteRun): void {
    const record = earlier.record();
    this.trials = [...trialsApart(record)];
    this.facts.requests = { ...record.restored.requests };
    for (const words of earlier.missedTrials) this.missedTrials.add(words);
    for (const text of earlier.omitted) this.omitted.add(text);
  }

  get judge(): RouteJudge {
    const { routeJudge } = this.plays.tools.stage;
    if (routeJudge === undefined) throw new Error("a trial on a checkpoint needs the judge");
    return routeJudge;
  }

  /** As a page does that fills a cache. */
  get writesOnlyRecords(): boolean {
    const { records } = this;
    return this.plays.trials[0]?.end.changes.every(({ place }) => records.includes(place)) ?? false;
  }

  /** The places that the request writes, and that are logs, caches, or records of keys. */
  get records(): readonly string[] {
    return this.judge.recordsOf(this.record());
  }

  hasFailed(family: TrialFamily): boolean {
    return this.findings.hasFailed(family);
  }

  /** Throws `ControlLost`. */
  async control(): Promise<void> {
    const { target } = this.plays;
    if (await this.plays.control()) return;
    const expired = expiredTokenIn(this.plays.main.request);
    if (expired !== undefined) throw new ControlLost(expired);
    target.isRestartUseless ||= !(await this.plays.control({ restarts: true }));
    if (target.isRestartUseless)
      throw new ControlLost("a clean play no longer equals the recording, also after a restart");
    target.hasMemory = true;
  }

  /** With an expired token, the work would find nothing to try. So its last play, or a control, must show that the request works. */
  async controlled(work: () => Promise<void>): Promise<void> {
    const { tools, target, restoring } = this.plays;
    const { trialPlans } = tools.stage.state;
    if (target.hasMemory && target.lastPlayed !== this.name && !restoring.restarts) await this.control();
    this.#provenIn = trialPlans.size;
    await work();
    if (this.#provenIn < trialPlans.size) await this.control();
  }

  /** Null: it was not reached, or a trial like it has run into a timeout. */
  async try(plan: TrialPlan): Promise<Played | null> {
    return this.findings.wouldHang(this.#named(plan)) ? null : this.turn.play(plan, () => this.#try(plan));
  }

  async #try(plan: TrialPlan): Promise<Played | null> {
    const { findings } = this;
    for (const sequence of plan.expects ?? []) await this.plays.of(sequence, plan);
    const first = (await this.#play(plan, false)) ?? (await this.control().then(() => this.#play(plan, false)));
    findings.noteTry(plan, first !== null);
    if (first === null) {
      this.missedTrials.add(plan.words);
      return null;
    }
    const { stage } = this.plays.tools;
    const hasWorked = first.review.level === "right" && first.play.open.length === 0 && plan.story === undefined;
    if (hasWorked && first.review.nearest.includes(this.name)) this.#provenIn = stage.state.trialPlans.size;
    if (first.play.stoppedAfter !== undefined) findings.stops.add(first.play.stoppedAfter);
    const trial = this.#named(plan);
    const review = this.#isSeen(trial, first.review) ? first.review : await this.#reviewInFull(first);
    if (review.level === "note") findings.add(trial, review);
    const mayConfirm = !findings.hasEnoughLike(trial) || this.#failsGate(trial, review);
    const isNew = isWrong(review) && !this.#isSeen(trial, review) && mayConfirm;
    if (isNew && (await this.#isCausedByAge(plan, first.play))) return this.#try(plan);
    if (!isNew && this.#isBesideFailure(trial, review)) first.play.end.isUnconfirmed = true;
    const second = isNew ? await this.confirm(plan) : null;
    this.trials.push(first.play.record());
    if (second === null) return { ...first, review };
    findings.add(trial, second.review);
    if (isWrong(second.review) || second.play.end.healedBy) findings.add(trial, review);
    // Work that may only be late must not end the search for a failure.
    if (second.review.level === "failure" && !second.play.end.storedIn) {
      const stillFails = (): boolean => this.#review(second.play).level === "failure";
      findings.addFailure({ ...trial, wrong: second.review.wrong, isSlow: second.play.isHanging, stillFails });
      stage.trialWatch?.fail(this.record());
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

  /** A play that can be accused: after a control, and with all waits. */
  async confirm(plan: TrialPlan): Promise<Played | null> {
    await this.control();
    let second: Played | null = null;
    for (let left = SECOND_PLAYS[plan.kind === "at-once" ? "burst" : "other"]; left > 0; left -= 1) {
      second = await this.#play(plan, true);
      if (second !== null && (isWrong(second.review) || plan.kind === "fault")) break;
    }
    if (second === null) return null;
    const { play } = second;
    if (isWrong(second.review)) await this.#explain(plan, second);
    this.trials.push(play.record());
    return { play, review: this.#review(play) };
  }

  async #isCausedByAge(plan: TrialPlan, wrong: Play): Promise<boolean> {
    if (plan.kind !== "fault") return false;
    const kept = await learnKeptTimes(this.plays, wrong, async () => {
      const played = await this.#play(plan, false);
      return played && !isWrong(await this.#reviewInFull(played)) ? played.play : null;
    });
    const reason = "because the service recovers rightly only if those values stay as they are";
    if (kept.length > 0)
      this.omitted.add(`the trials of ${this.facts.route} did not age ${kept.join(", ")}, ${reason}`);
    return kept.length > 0;
  }

  /** Call it right after the play, while the stores have its end. */
  async #explain(plan: TrialPlan, second: Played): Promise<void> {
    const { play } = second;
    const { target, tools } = this.plays;
    const ended = await target.checkpoint();
    const [jobs, hasMetJob] = [jobsIn(ended), target.gate.job.worker !== undefined];
    const statements = target.gate.heard.map(({ at }) => at.statement?.name);
    const mayBeLate = plan.kind === "fault" && tools.stage.target.file.work?.comesBackMs === undefined;
    const mayRecover = mayBeLate && !second.review.hasSurplus;
    const slowPoll =
      mayRecover &&
      target.polls.overdueAt(
        play.end.changes.map(({ place }) => baseNameOf(place)),
        PATIENT_POLL_MS_MAX,
      );
    if (slowPoll) play.end.slowPoll = redacted(shortName(slowPoll), tools.stage.secrets);
    else if (mayRecover && play.end.isInJob && (jobs ? jobs !== "none" : target.gate.hasQueue))
      play.end.slowPoll = "the retry of the queue";
    // The trial may have ended a session that only the memory of the service held.
    await this.control();
    // A timer that has hit both plays is unlikely to have a much longer period than they took.
    const places = play.end.changes.flatMap((one) => (target.noise.mayBeOfTimer(one) ? one.place : []));
    if (second.review.places.length > 0 && second.review.places.every((place) => places.includes(place)))
      await this.plays.listenForTimers(Math.min(TIMER_TIMES * (ended.atMs - play.base.atMs), PATIENT_POLL_MS_MAX));
    await this.#waitAsLong(second, ended.atMs - play.base.atMs, hasMetJob);
    const review = await this.#reviewInFull(second);
    if (!isWrong(review)) return;
    const healedBy =
      plan.story === undefined && !plan.expects && (await healerOf(this.plays, this.later, { play, ended, review }));
    const reviewWith = (changes: TrialEnd["changes"]): TrialReview =>
      this.judge.review(this.record(), { ...play.record(), end: { ...play.end, changes } });
    const storedIn =
      mayBeLate &&
      !healedBy &&
      !play.end.slowPoll &&
      review.level === "failure" &&
      (await placeOfStoredWork(this.plays, { play, ended, review, statements, reviewWith }));
    if (healedBy) play.end.healedBy = healedBy;
    else if (storedIn) play.end.storedIn = storedIn;
    else if (!this.findings.hasFailedLike(this.#named(plan)))
      Object.assign(play.end, await conditionsOf(plan, this.plays, (other) => this.#fails(other)));
  }

  /**
   * What no clean play writes may be the delayed job of an earlier request, and a missing key may have expired. A clean
   * play of the same length shows both.
   */
  async #waitAsLong(second: Played, waitsMs: number, hasMetJob: boolean): Promise<void> {
    const { trial, end } = second.play;
    const { places, nearest } = await this.#reviewInFull(second);
    const usual = new Set(this.plays.trials[0]?.end.changes.map(({ place }) => place));
    const mayBeOfJob = hasMetJob && places.some((place) => !usual.has(place));
    const mayRunOut = (place: string): boolean => this.plays.target.expiries.mayRunOut(place, waitsMs);
    const outlastsKeys = !mayBeOfJob && trial.plan.kind === "fault" && places.some(mayRunOut);
    if (isWrong(this.#review(second.play)) && (mayBeOfJob || outlastsKeys))
      await this.plays.of(nearest, trial.plan, { isPatient: true, waitsMs, outlastsKeys, agedMs: end.agedMs });
  }

  /** Undefined: it was not reached. */
  async #fails(plan: TrialPlan): Promise<boolean | undefined> {
    const played = await this.#play(plan, false);
    return played ? isWrong(await this.#reviewInFull(played)) : undefined;
  }

  async #play(plan: TrialPlan, isSecond: boolean, options: RestoreOptions = {}): Promise<Played | null> {
    const play = await this.plays.begin(plan, options);
    const trial = this.#named(plan);
    play.end.identity = trial.identity;
    if (isSecond) play.end.isSecondPlay = true;
    using _ = isSecond ? PlayLines.of(this.plays.tools.stage)?.during(play.trial.marker) : undefined;
    if (!(await takeSteps(play, 0))) return null;
    const isRepeated = this.facts.isScheduled && this.facts.repeat?.effect !== "runs-again";
    const review = await playToTheEnd(play, {
      review: () => this.#review(play),
      isKnown: (one) => this.findings.has(trial, one) || this.findings.followsFromFailure(trial, one),
      scheduled: isRepeated ? this.name : undefined,
      repeat: () => sendRepeat(play, this.plays),
    });
    if (play.isDoubtful) return null;
    const mayBeOfStart = review.places.some((place) => this.plays.target.startWrites.hasUnknownWriteAt(place));
    if (mayBeOfStart && (await this.plays.learnStartWrites())) return this.#play(plan, isSecond, options);
    if (!play.hasMetRateLimit || this.#refusesWith429 || this.facts.repeat?.status === TOO_MANY_REQUESTS)
      return { play, review };
    if (!options.restarts) return this.#play(plan, isSecond, { restarts: true });
    this.#refusesWith429 = play.open.length === 0;
    return this.#refusesWith429 ? { play, review } : null;
  }

  /** Plays the further clean sequences that may explain the trial, the cheap ones first. */
  async #reviewInFull({ play, review: { sequences } }: Played): Promise<TrialReview> {
    const { plays } = this;
    const { plan } = play.trial;
    const isOpen = (): boolean => isWrong(this.#review(play));
    for (const sequence of sequences) if (this.#review(play).level !== "right") await plays.of(sequence, plan);
    const { nearest } = this.#review(play);
    if (isOpen()) {
      const [one, twin] = [await plays.of(nearest, plan), await plays.of(nearest, plan, { skipsIds: true })];
      plays.learnVarying(one.trial.end.changes, twin.trial.end.changes, { members: nearest });
    }
    if (this.#review(play).hasOtherValue) await plays.learnFromOtherReplica(nearest, plan);
    const hasJobs = plays.target.polls.size > 0;
    for (const sequence of sequences)
      if (hasJobs && sequence.length > 0 && isOpen()) await plays.of(sequence, plan, { isPatient: true });
    const { agedMs } = play.end;
    if (agedMs !== undefined && isOpen()) await plays.of(this.#review(play).nearest, plan, { agedMs });
    return this.#review(play);
  }

  #named(plan: TrialPlan): NamedPlan {
    const requests = Object.fromEntries(this.plays.requests);
    return { plan, identity: identityOf(plan, { route: this.facts.route, requests }) };
  }

  #review(play: Play): TrialReview {
    return this.judge.review(this.record(), play.record());
  }

  get #polled(): readonly string[] {
    const places = new Set(this.plays.trials.flatMap(({ end }) => end.changes.map(({ place }) => place)));
    return [...places].filter((place) => this.plays.target.polls.reads(baseNameOf(place)));
  }
}

/** Another recording has other ids, so its trials and their clean plays get a story of their own. */
export function trialsApart({ trials }: RouteGroup): readonly RouteTrial[] {
  return trials.map((trial) => ({
    ...trial,
    story: `${trial.story ?? ""} in the recording of ${trials[0]?.reference}`,
  }));
}
