/**
 * A run writes scripts that reproduce its failures, and tests each script against the service. This file limits the
 * time for those tests, and shares that time among the failures.
 */
import { messageOf } from "../../core/fail.ts";
import { excerpt } from "../../model/target/operation.ts";

/**
 * Time limits for testing reproduction scripts: for one script, for all scripts, and (with `--quick`) for all failed
 * attempts. A script usually takes a second or two, so the limits matter only if the service is slow or hangs.
 */
const TIME_MAX_MS = { draft: 40_000, all: 120_000, inVain: 30_000 };
/** The largest share of `--budget` that scripts get. A script changes no verdict, so trials get the rest. */
export const SCRIPT_SHARE = 0.1;
const DRAFTS_MAX = 5;
const NO_TIME: Flaw = { text: "the run had no time left to try one", isFinal: true };
const GAVE_UP: Flaw = {
  text: `--quick tries no further script after ${TIME_MAX_MS.inVain / 1000} s of failed tries. Run without it`,
  isFinal: true,
};

/** The reason why a generated script did not reproduce the failure for which it was written. */
export interface Flaw {
  readonly text: string;
  /** True if a time limit was reached, so that no other script is tested for this failure. */
  readonly isFinal?: true;
}

class OutOfTime extends Error {}

/**
 * Each failure has several draft scripts that may reproduce it, sorted best first. Tests those drafts until one works.
 * The first round tests the best draft of every failure, the second round tests the second best, and so on.
 */
export async function tryInRounds<Draft>(
  drafts: readonly (readonly Draft[])[],
  flawOf: (draft: Draft, failure: number) => Promise<Flaw | undefined>,
): Promise<void> {
  const open = new Map(drafts.entries());
  for (let round = 0; round < DRAFTS_MAX; round += 1)
    for (const [failure, { [round]: draft }] of open) {
      const flaw = draft === undefined ? undefined : await flawOf(draft, failure);
      if (flaw === undefined || flaw.isFinal) open.delete(failure);
    }
}

export class ScriptLimits {
  readonly #endsAt: number;
  /** How much more time may be spent on scripts that do not reproduce their failure. Only `--quick` limits this. */
  #patienceMs: number;

  /** The run's budget began at `from`, and ends at `until`. Both are `performance.now()` values. */
  constructor({ from, until }: { readonly from: number; readonly until: number }, isQuick: boolean) {
    this.#endsAt = Math.min(until, performance.now() + Math.min(TIME_MAX_MS.all, SCRIPT_SHARE * (until - from)));
    this.#patienceMs = isQuick ? TIME_MAX_MS.inVain : Infinity;
  }

  get hasTimeLeft(): boolean {
    return performance.now() < this.#endsAt;
  }

  /**
   * Tests one reproduction script with a timeout. Returns undefined if the script works. Otherwise returns the reason,
   * such as an error that `attempt` threw, or that no time was left.
   */
  async flawOf(
    attempt: (signal: AbortSignal) => Promise<string | undefined>,
    stop: AbortSignal,
  ): Promise<Flaw | undefined> {
    const leftMs = Math.floor(this.#endsAt - performance.now());
    if (leftMs <= 0 || stop.aborted) return NO_TIME;
    if (this.#patienceMs <= 0) return GAVE_UP;
    const from = performance.now();
    const signal = AbortSignal.any([stop, AbortSignal.timeout(Math.min(leftMs, TIME_MAX_MS.draft))]);
    const flaw = await attempt(signal).then(
      (text): Flaw | undefined => (text === undefined ? undefined : { text }),
      (error: unknown): Flaw =>
        error instanceof OutOfTime ? NO_TIME : { text: `a script could not be tried: ${excerpt(messageOf(error))}` },
    );
    if (flaw) this.#patienceMs -= performance.now() - from;
    return flaw && signal.aborted && leftMs < TIME_MAX_MS.draft ? NO_TIME : flaw;
  }

  /**
   * Call this before restarting the service, because a restart cannot be interrupted. Throws if a restart that takes
   * `startMs` would end after the deadline.
   */
  checkRestart(startMs: number): void {
    if (performance.now() + startMs > this.#endsAt) throw new OutOfTime(NO_TIME.text);
  }
}
