/**
 * Collects writes that arrive after their trial has ended. A trial ends as soon as its state is correct, but a timer in
 * the service may write later, during another trial. trials/schedule/late-writes.ts then finds the trial that caused
 * each write.
 */
import type { TrialPlan } from "../../../model/run/trial-plan.ts";

/** How long to wait for a delayed write after the trials that inject errors. */
export const LATE_WRITE_MS = 3_000;
/** Trials that ended within this time before an unexplained write are its possible causes. */
const SUSPECT_MS = 6_000;

export interface EndedTrial {
  readonly route: string;
  readonly plan: TrialPlan;
  /** When the trial began, as a `Date.now()` value. */
  readonly beganAtMs: number;
}

export interface Observation {
  /** The route that was being tested when the unexplained write arrived. */
  readonly route: string;
  /** What the write made wrong, such as `orders: extra`. */
  readonly wrong: readonly string[];
  readonly atMs: number;
  /** The earlier trials that may have caused the write, oldest first. */
  readonly suspects: readonly EndedTrial[];
  /** The id of the trial that looked wrong because of the delayed write. */
  readonly victim?: string | undefined;
}

export class StrayWrites {
  readonly observations: Observation[] = [];
  /** Checks for writes since the previous trial ended, before the next restore erases them. */
  lastLook: (() => Promise<void>) | undefined;
  readonly #ended: (EndedTrial & { endedAtMs: number })[] = [];
  /** For each unexplained write: whether each search has found its cause. */
  readonly #searches = new Map<string, readonly boolean[]>();
  readonly #waiting = new Map<() => void, readonly string[]>();

  noteTrial(trial: EndedTrial): void {
    this.#ended.push({ ...trial, endedAtMs: Date.now() });
  }

  /** Records an unexplained write. `fromMs` is the start of the trial during which it arrived. */
  noteObservation(seen: Omit<Observation, "suspects">, fromMs: number): void {
    const suspects = this.#ended.filter(({ endedAtMs }) => endedAtMs > fromMs - SUSPECT_MS);
    if (seen.wrong.length > 0 && suspects.length > 0) this.observations.push({ ...seen, suspects });
  }

  noteSearch(wrong: string, isTraced: boolean): void {
    this.#searches.set(wrong, [...(this.#searches.get(wrong) ?? []), isTraced]);
    for (const [then, writes] of [...this.#waiting]) this.onceTraced(writes, then);
  }

  searchesFor(wrong: string): number {
    return this.#searches.get(wrong)?.length ?? 0;
  }

  isTraced(wrong: string): boolean {
    return this.#searches.get(wrong)?.includes(true) ?? false;
  }

  /** Calls `then` as soon as the cause of all these writes is known. */
  onceTraced(writes: readonly string[], then: () => void): void {
    this.#waiting.delete(then);
    if (writes.every((one) => this.isTraced(one))) then();
    else this.#waiting.set(then, writes);
  }

  /**
   * An unexplained write is blamed only on trials that ended within the last `SUSPECT_MS`. This method runs `work`, and
   * then moves the end times of those trials forward by its duration, so that they can still be blamed.
   */
  async keepingSuspects<Result>(work: () => Promise<Result>): Promise<Result> {
    const fromMs = Date.now();
    const result = await work();
    for (const trial of this.#ended) trial.endedAtMs += Date.now() - fromMs;
    return result;
  }

  async beforeRestore(): Promise<void> {
    const look = this.lastLook;
    this.lastLook = undefined;
    await look?.();
  }
}
