/**
 * Tests whether an error other than 429 comes from a rate limit. It does if a request with a new key gets the same
 * error in a burst, and succeeds after a pause. The original request is not retried before the result is known, so an
 * error about its key or payload is judged unchanged.
 */
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { StageParts } from "../stage-parts.ts";
import type { Controls } from "./controls.ts";
import { isLikelyLimit, isServed, kindOf, maySignalLimit, namesLimit } from "./limit-refusals.ts";
import { hasRival, type Meter, type Write } from "./meter.ts";

/**
 * Limits for the number of control requests (valid requests with new keys) in one experiment. `share` is a fraction of
 * the writes that the run may still send.
 */
const CONTROLS = { least: 2, most: 100, share: 1 / 6 };
/**
 * The most experiments per kind of error. The first can miss a rate limit whose window resets right before the test
 * requests arrive.
 */
const TRIES = 2;
/**
 * The pauses before retrying a refused test request. Their sum exceeds a one-minute rate window. Only the first two are
 * used if a rate limit is unlikely.
 */
const PAUSES_MS = [1_000, 3_000, 12_000, 45_000];
const RETRY_AFTER_MS_MAX = 65_000;
const SECOND_MS = 1_000;

interface Trial {
  readonly tries: number;
  readonly done: Promise<void>;
  isOver: boolean;
}

export class LimitExperiment {
  readonly #meter: Meter;
  readonly #controls: Controls;
  /** The latest experiment for each kind of error response, keyed by `kindOf`. */
  readonly #trials = new Map<string, Trial>();

  constructor(meter: Meter, controls: Controls) {
    this.#meter = meter;
    this.#controls = controls;
  }

  /**
   * Starts an experiment at once, while the rate limit still applies. Returns false if this response needs no
   * experiment.
   */
  begin(stage: StageParts, write: Write): boolean {
    const { outcome } = write;
    if (outcome === undefined || !maySignalLimit(outcome)) return false;
    const { tries = 0, isOver = true } = this.#trials.get(kindOf(outcome)) ?? {};
    if (!isOver) return true;
    if (tries >= this.#triesFor(stage, write)) return false;
    const done = this.#run(stage, write, outcome).then(() => {
      trial.isOver = true;
    });
    const trial: Trial = { tries: tries + 1, done, isOver: false };
    // Avoid an unhandled rejection. The caller of `ended` gets the error.
    done.catch(() => undefined);
    this.#trials.set(kindOf(outcome), trial);
    return true;
  }

  /**
   * Waits for the experiment on this write's error. Afterwards, `ticket.isRefused` tells whether a rate limit caused
   * the error.
   */
  async ended({ outcome }: Write): Promise<void> {
    await this.#trials.get(kindOf(outcome))?.done;
  }

  /** Whether the experiment on this error is unfinished, for example because the run reached `--max-objects`. */
  isUndecided(outcome: Outcome): boolean {
    return this.#trials.get(kindOf(outcome))?.isOver === false;
  }

  #triesFor({ target }: StageParts, write: Write): number {
    const { attempt, outcome } = write;
    const isPlanned = attempt.condition !== null || !(attempt.endpoint in target.file.operations);
    if (isPlanned) return 0;
    if (namesLimit(outcome)) return TRIES;
    if (!this.#meter.hasServed) return 0;
    const isValid = attempt.payload.kind === "original" && attempt.key !== null && attempt.malformed === null;
    if (!isValid) return isLikelyLimit(outcome) ? 1 : 0;
    return hasRival(write, this.#meter.writes) ? 1 : TRIES;
  }

  async #run(stage: StageParts, like: Write, refusal: Outcome): Promise<void> {
    const control = await this.#refusedControl(stage, like);
    if (control === undefined) return;
    const hasWritten = this.#meter.writes.some(({ outcome }) => isServed(outcome));
    const isPatient = namesLimit(refusal) || (hasWritten && isLikelyLimit(refusal));
    const askedMs = retryAfterMs(refusal, RETRY_AFTER_MS_MAX);
    for (const [turn, ms] of PAUSES_MS.slice(0, isPatient ? undefined : 2).entries()) {
      this.#meter.pace.pause(Math.max(ms, turn === 0 ? askedMs : 0));
      const [again] = await this.#controls.send(stage, [control], true);
      if (isServed(again?.outcome)) return this.#meter.learnLimit(refusal);
      if (kindOf(again?.outcome) !== kindOf(refusal)) return;
    }
  }

  /**
   * Sends growing bursts with new keys, and returns a request that gets the same error as `like`. Stops after about as
   * many requests as were sent in the second before that error.
   */
  async #refusedControl(stage: StageParts, like: Write): Promise<BuiltAttempt | undefined> {
    const { writes, writesLeft } = this.#meter;
    const recent = writes.filter(({ ticket }) => ticket.sentAt > like.ticket.sentAt - SECOND_MS).length;
    const wanted = Math.min(recent + CONTROLS.least, CONTROLS.most, Math.floor(CONTROLS.share * writesLeft));
    let left = Math.max(CONTROLS.least, isLikelyLimit(like.outcome) ? wanted : 0);
    for (let size = CONTROLS.least; left > 0; size *= 2) {
      const names = Array.from({ length: Math.min(size, left) }, (_, at) => `control-${at}`);
      const built = await this.#controls.build(stage, like, names);
      const sent = await this.#controls.send(stage, built);
      const refused = built.find((_, at) => kindOf(sent[at]?.outcome) === kindOf(like.outcome));
      if (refused) return refused;
      left -= size;
    }
    return undefined;
  }
}
