/**
 * Divides the work on a route into milestones, and spares what an earlier run has finished.
 *
 * A passed trial does not count at once. The recorded request must still work after it, because an expired token makes
 * each trial look right. After an injected error, the time for a late write must pass too.
 */

import { hash } from "node:crypto";
import type { Milestone } from "../../../model/run/saved-progress.ts";
import type { TrialPlan } from "../../../model/run/trial-plan.ts";
import { candidateIdOf } from "../../plans/planned-trial.ts";
import { LATE_WRITE_MS } from "../../play/background/stray-writes.ts";
import type { RouteRun } from "../../play/route-run.ts";
import type { ListedPhase } from "../columns/listed-phase.ts";

/** A long phase gets a control run after this many plays and this time, so that its trials can be saved. */
const CONTROL_AFTER = { plays: 20, ms: 3_000 };

type End = Pick<Milestone, "phase" | "finishes" | "result" | "needs">;

interface Waiting {
  readonly milestone: Milestone;
  readonly atMs: number;
  readonly plays: number;
  readonly waitsMs: number;
  isProven: boolean;
}

/** Rivals with equal names get their numbers in the order in which a run builds them. */
export function withoutNumbers(candidate: string): string {
  return candidate.replace(/ \(\d+\)/g, "");
}

export class Milestones {
  /** The milestones that count, and are not saved yet. */
  readonly ready: Milestone[] = [];
  /** The notes about postponed trials. They hold only for this run. */
  readonly postponedNotes = new Set<string>();
  readonly #run: RouteRun;
  readonly #finished: ReadonlyMap<string, unknown>;
  #waiting: Waiting[] = [];
  /** The trials, gaps, and pairs that a milestone has. */
  readonly #taken = new Set<unknown>();
  readonly #parts = new Map<string, readonly string[]>();
  /** How often this turn has come to each candidate. The rounds of a burst are one candidate. */
  readonly #rounds = new Map<string, number>();
  readonly #marked = new Set<string>();
  /** The parts with a postponed trial. They count only with their whole phase. */
  readonly #postponed = new Set<string>();
  #phase: ListedPhase | undefined;
  #part: string | undefined;
  #isInCandidate = false;

  /** `finished` has the results of earlier runs. */
  constructor(run: RouteRun, finished: ReadonlyMap<string, unknown>) {
    this.#run = run;
    this.#finished = finished;
    // Each run finds these again, or another record has them.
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

  /** `work` says whether the part is done. */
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
    // A later turn of the phase passes here again, and plays nothing.
    if (this.#marked.has(id)) return work();
    this.mark();
    this.#isInCandidate = true;
    const result = await work().finally(() => (this.#isInCandidate = false));
    // An earlier turn may have played the trial, and left the rest of the work.
    for (const { reference, words, story } of this.#run.trials)
      if (round === 1 && words === plan.words && story === plan.story) this.#taken.delete(reference);
    this.#marked.add(id);
    this.mark({ finishes: id, result });
    await this.#proveIfDue();
    return result;
  }

  /** Takes what the search for late writes has found. It stays, because the trial that caused it may count already. */
  markLateWrites(): void {
    this.mark({ phase: undefined });
  }

  /** Ends the current milestone. */
  mark(end: End = {}): void {
    const { tools, restoring } = this.#run.plays;
    const news = this.#takeNews();
    const isEmpty = end.finishes === undefined && Object.values(news).every(({ length }) => length === 0);
    // An interrupt may have cut the last trial short.
    if (isEmpty || tools.stage.signal.aborted) return;
    const mayWriteLate = this.#phase?.awaitsLateWrites && news.trials.length > 0 && !restoring.restarts;
    this.#waiting.push({
      milestone: { ...this.#place, ...end, ...news },
      atMs: performance.now(),
      plays: tools.stage.state.trialPlans.size,
      waitsMs: mayWriteLate ? LATE_WRITE_MS : 0,
      isProven: false,
    });
  }

  /** Call this when the recorded request has worked. */
  prove(): void {
    for (const one of this.#waiting) one.isProven = true;
  }

  /** Call this when the recorded request has stopped working. */
  discard(): void {
    this.#takeNews();
    this.#waiting = [];
  }

  /** Lets the milestones count that no late write can blame any more. Call this between two trials. */
  release({ hasWaited = false } = {}): void {
    const { target, tools } = this.#run.plays;
    if (target.strays.observations.length > 0 || tools.stage.signal.aborted) return;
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
      run.plays.tools.stage.state.trialPlans.size - oldest.plays >= CONTROL_AFTER.plays;
    if (isDue && !run.hasJustWorked) await run.control();
    if (isDue || run.hasJustWorked) this.prove();
    this.release();
  }

  /** A hash, because the text may hold a secret. */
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
