/** Limits the time for trying scripts, and shares it among the failures. */
import { messageOf } from "../../core/fail.ts";
import { excerpt } from "../../model/target/operation.ts";

/** A usual try takes a second or two. These limits are for slow services, and for requests that hang. */
const TIME_MAX_MS = { draft: 40_000, all: 120_000, inVain: 30_000 };
const DRAFTS_MAX = 5;
const NO_TIME: Flaw = { text: "the run had no time left to try one", isFinal: true };
const GAVE_UP: Flaw = {
  text: `--quick tries no further script after ${TIME_MAX_MS.inVain / 1000} s of failed tries. Run without it`,
  isFinal: true,
};

/** Why a script does not show its failure. */
export interface Flaw {
  readonly text: string;
  /** A limit is reached, so the failure gets no further try. */
  readonly isFinal?: true;
}

class OutOfTime extends Error {}

/** Tries the drafts of each failure until one works. Each failure gets its best draft before any gets its second. */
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
  /** The time that is left for tries that fail. */
  #patienceMs: number;

  /** `until` is the latest end of the tries, as a `performance.now()` value. */
  constructor(until: number, isQuick: boolean) {
    this.#endsAt = Math.min(until, performance.now() + TIME_MAX_MS.all);
    this.#patienceMs = isQuick ? TIME_MAX_MS.inVain : Infinity;
  }

  get hasTimeLeft(): boolean {
    return performance.now() < this.#endsAt;
  }

  /** Runs one try with a timeout, unless the time is used up. An error of the try becomes its flaw. */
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

  /** Ends the current try if a restart of this length would end too late, because a restart cannot be interrupted. */
  checkRestart(startMs: number): void {
    if (performance.now() + startMs > this.#endsAt) throw new OutOfTime(NO_TIME.text);
  }
}
