/**
 * Divides the work on a route into milestones that can be saved, and skips what an earlier run has finished.
 *
 * A passed trial is not saved at once. First, the recorded request must succeed again. If its token had expired, the
 * service would refuse all requests, and every trial would pass without testing anything. After an injected error,
 * the wait for delayed writes must also be over.
 */

import { hash } from "node:crypto";
import type { Milestone } from "../../model/run/saved-progress.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { candidateIdOf } from "../plans/planned-trial.ts";
import { LATE_WRITE_MS } from "../play/background/stray-writes.ts";
import type { RouteRun } from "../play/route-run.ts";
import type { ListedPhase } from "../trials/columns/listed-phase.ts";

/**
 * A passed trial is saved only after a control run, which checks that the recorded request still succeeds. To save
 * progress during a long phase, add a control run once a result has waited for this many plays and this many ms.
 */
const CONTROL_AFTER = { plays: 20, ms: 3_000 };

type End = Pick<Milestone, "phase" | "finishes" | "result" | "needs">;

interface Waiting {
  readonly milestone: Milestone;
  readonly atMs: number;
  readonly plays: number;
  readonly waitsMs: number;
  isProven: boolean;
}

/**
 * Removes suffixes such as ` (2)` from the request names in a candidate's id. The numbers depend on the order in which
 * a run builds the requests, so they may differ between runs.
 */
export function withoutNumbers(candidate: string): string {
  return candidate.replace(/ \(\d+\)/g, "");
}

export class Milestones {
  /** The milestones that are confirmed, but not yet saved. */
  readonly ready: Milestone[] = [];
  /** The notes about postponed trials. They are not saved, because they apply only to this run. */
  readonly postponedNotes = new Set<string>();
  readonly #run: RouteRun;
  readonly #finished: ReadonlyMap<string, unknown>;
  #waiting: Waiting[] = [];
  /** The trials, coverage gaps, and results of race pairs that already belong to a milestone. */
  readonly #taken = new Set<unknown>();
  readonly #parts = new Map<string, readonly string[]>();
  /**
   * Counts how often each planned trial has run in the current time slice of the phase. Some trials, such as a burst of
   * concurrent requests, run several times. The count gives each repetition its own id.
   */
  readonly #rounds = new Map<string, number>();
  readonly #marked = new Set<string>();
  /** The ids of the phase's parts that have a postponed trial. They count as finished only when the whole phase is. */
  readonly #postponed = new Set<string>();
  #phase: ListedPhase | undefined;
  #part: string | undefined;
  #isInCandidate = false;

  /** `finished` has the results of the work that earlier runs have finished, by the id of that work. */
  constructor(run: RouteRun, finished: ReadonlyMap<string, unknown>) {
    this.#run = run;
    this.#finished = finished;
    // Exclude the route's existing results from all milestones, because they need not be saved here. Either every run
    // finds them again, or they are already saved elsewhere for this route.
    this.#takeNews();
  }

  get #place(): Pick<Milestone, "phase" | "part"> {
    return { phase: this.#phase?.title, part: this.#part };
  }

  beginTurn(phase: ListedPhase): void {
    this.mark();
    this.#phase = phase;
    this.#rounds.clear();
  }

  endTurn(isPhaseDone: boolean): void {
    const title = this.#phase?.title;
    const needs = this.#parts.get(title ?? "")?.filter((id) => !this.#postponed.has(id)) ?? [];
    this.mark(isPhaseDone ? { finishes: title, needs } : {});
    this.#phase = undefined;
  }

  /** Returns the parts of the current phase that no earlier run has finished. */
  openAmong<Part extends { readonly id: string }>(parts: readonly Part[]): readonly Part[] {
    const ids = parts.map(({ id }) => this.#idOf(id));
    this.#parts.set(this.#phase?.title ?? "", ids);
    return parts.filter(({ id }) => !this.#finished.has(this.#idOf(id)));
  }

  /** Plays one part of a phase, and records it as finished if `work` resolves to true. */
  async playPart(id: string, work: () => Promise<boolean>): Promise<boolean> {
    this.mark();
    const { turn, omitted } = this.#run;
    const [part, postponedBefore, notesBefore] = [this.#idOf(id), turn.postponed?.length, omitted.size];
    this.#part = part;
    let isDone = false;
    try {
      isDone = await work();
    } finally {
      if (turn.postponed?.length !== postponedBefore) {
        this.#postponed.add(part);
        for (const note of [...omitted].slice(notesBefore)) this.postponedNotes.add(note);
      }
      this.mark(isDone && !this.#postponed.has(part) ? { finishes: part } : {});
      this.#part = undefined;
    }
    await this.#proveIfDue();
    return isDone;
  }

  async playCandidate<Result>(plan: TrialPlan, work: () => Promise<Result>): Promise<Result> {
    if (this.#phase === undefined || this.#isInCandidate) return work();
    const candidate = this.#idOf(withoutNumbers(candidateIdOf(plan)));
    const round = (this.#rounds.get(candidate) ?? 0) + 1;
    this.#rounds.set(candidate, round);
    const id = `${candidate} ${round}`;
    if (this.#finished.has(id)) return this.#finished.get(id) as Result;
    // An interrupted phase starts again from its beginning, and so reaches this trial again. Save its result only once.
    if (this.#marked.has(id)) return work();
    this.mark();
    this.#isInCandidate = true;
    const result = await work().finally(() => (this.#isInCandidate = false));
    // If the phase was interrupted in the middle of `work`, an earlier milestone may already contain this trial.
    // Remove the trial from `#taken`, so that the milestone which marks `work` as finished contains it too.
    for (const { reference, words, story } of this.#run.trials)
      if (round === 1 && words === plan.words && story === plan.story) this.#taken.delete(reference);
    this.#marked.add(id);
    this.mark({ finishes: id, result });
    await this.#proveIfDue();
    return result;
  }

  /**
   * Adds a milestone for what the check for delayed writes has found. Such a write arrives after its trial has ended.
   * It needs a separate milestone, because that trial may already be saved.
   */
  markLateWrites(): void {
    this.mark({ phase: undefined });
  }

  mark(end: End = {}): void {
    const { service, plays } = this.#run.setting;
    const news = this.#takeNews();
    const isEmpty = end.finishes === undefined && Object.values(news).every(({ length }) => length === 0);
    // Save nothing after Ctrl-C, because the last trial may be incomplete.
    if (isEmpty || service.signal.aborted) return;
    const mayWriteLate = this.#phase?.awaitsLateWrites && news.trials.length > 0 && !plays.restoring.restarts;
    this.#waiting.push({
      milestone: { ...this.#place, ...end, ...news },
      atMs: performance.now(),
      plays: service.state.trialPlans.size,
      waitsMs: mayWriteLate ? LATE_WRITE_MS : 0,
      isProven: false,
    });
  }

  /**
   * Confirms the pending milestones. Call this when the recorded request has succeeded after their trials, which shows
   * that the trials were valid. For example, the login token had not expired.
   */
  prove(): void {
    for (const one of this.#waiting) one.isProven = true;
  }

  /** Drops the unconfirmed milestones. Call this when the recorded request has stopped working. */
  discard(): void {
    this.#takeNews();
    this.#waiting = [];
  }

  /**
   * Moves confirmed milestones to `ready`, once their trials have had enough time to show any delayed writes.
   * Call this between two trials.
   */
  release({ hasWaited = false } = {}): void {
    const { target, service } = this.#run.setting;
    if (target.strays.observations.length > 0 || service.signal.aborted) return;
    const now = hasWaited ? Infinity : performance.now();
    const count = this.#waiting.findIndex(({ isProven, atMs, waitsMs }) => !isProven || now < atMs + waitsMs);
    for (const { milestone } of this.#waiting.splice(0, count < 0 ? Infinity : count)) this.ready.push(milestone);
  }

  async #proveIfDue(): Promise<void> {
    const run = this.#run;
    const oldest = this.#waiting.find(({ isProven }) => !isProven);
    const isDue =
      oldest !== undefined &&
      performance.now() - oldest.atMs >= CONTROL_AFTER.ms &&
      run.setting.service.state.trialPlans.size - oldest.plays >= CONTROL_AFTER.plays;
    if (isDue && !run.hasJustWorked) await run.control();
    if (isDue || run.hasJustWorked) this.prove();
    this.release();
  }

  /** Returns a hash of the text as an id, because the text may contain a secret. */
  #idOf(text: string): string {
    return hash("sha256", JSON.stringify([this.#place, text]), "base64url").slice(0, 16);
  }

  #takeNews(): Pick<Milestone, "trials" | "gaps" | "pairs"> {
    const { trials, gaps, facts } = this.#run;
    const isNew = (one: unknown): boolean => !this.#taken.has(one) && Boolean(this.#taken.add(one));
    return {
      trials: trials.filter(({ reference }) => isNew(reference)),
      gaps: gaps.filter(isNew),
      pairs: (facts.pairs ?? []).filter(isNew),
    };
  }
}
