/**
 * A play ends as soon as its state is right, but a timer in the service may write later. That write then lands in another
 * play, or between two. This file collects such observations, and trials/late-writes.ts finds the trial that caused each.
 */
import type { TrialPlan } from "../../../model/run/trial-plan.ts";

/** A run waits this long for a late write after its errors. */
export const LATE_WRITE_MS = 3_000;
/** The cause of a stray write is sought among the trials of this time before it. */
const SUSPECT_MS = 6_000;

export interface EndedTrial {
  readonly route: string;
  readonly plan: TrialPlan;
  /** By `Date.now()`. */
  readonly beganAtMs: number;
}

export interface Observation {
  /** The route whose play has met the write. */
  readonly route: string;
  /** Such as `orders: extra`. */
  readonly wrong: readonly string[];
  readonly atMs: number;
  /** The oldest first. */
  readonly suspects: readonly EndedTrial[];
  /** The reference of the trial that the write has made look wrong. */
  readonly victim?: string | undefined;
}

export class StrayWrites {
  readonly observations: Observation[] = [];
  /** By what was wrong: was its cause found? Each is traced only once. */
  readonly traced = new Map<string, boolean>();
  /** Looks at the last play once more, before a restore removes what has come since its end. */
  lastLook: (() => Promise<void>) | undefined;
  readonly #ended: (EndedTrial & { readonly endedAtMs: number })[] = [];

  noteTrial(trial: EndedTrial): void {
    this.#ended.push({ ...trial, endedAtMs: Date.now() });
  }

  /** `fromMs`: when the play began that has met the write. */
  noteObservation(seen: Omit<Observation, "suspects">, fromMs: number): void {
    const suspects = this.#ended.filter(({ endedAtMs }) => endedAtMs > fromMs - SUSPECT_MS);
    if (seen.wrong.length > 0 && suspects.length > 0) this.observations.push({ ...seen, suspects });
  }

  async beforeRestore(): Promise<void> {
    const look = this.lastLook;
    this.lastLook = undefined;
    await look?.();
  }
}
