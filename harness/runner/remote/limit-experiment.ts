/**
 * Finds out whether a refusal other than 429 comes from a rate limit: a request with a new key gets the same refusal in a
 * crowd, and succeeds when it is sent again after a pause. The refused attempt itself waits for the result, so that a
 * refusal which is about its key or its payload reaches the judge unchanged.
 */
import { retryAfterMs } from "../../model/run/retry-policy.ts";
import type { Outcome } from "../../model/target/operation.ts";
import type { BuiltAttempt } from "../sending/attempt-builder.ts";
import type { StageParts } from "../stage-parts.ts";
import type { Controls } from "./controls.ts";
import { isLikelyLimit, isServed, kindOf, maySignalLimit, namesLimit } from "./limit-refusals.ts";
import { hasRival, type Meter, type Write } from "./meter.ts";

/** The controls of one experiment. `share`: of the writes that the cap has left. */
const CONTROLS = { least: 2, most: 100, share: 1 / 6 };
/** The window of a limit may end just before the controls arrive, so a kind of refusal gets a second experiment. */
const TRIES = 2;
/** Together they outlast a limit of one minute. An unlikely limit gets only the first two. */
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
  /** By the kind of refusal. */
  readonly #trials = new Map<string, Trial>();

  constructor(meter: Meter, controls: Controls) {
    this.#meter = meter;
    this.#controls = controls;
  }

  /** Starts the experiment at once, while the limit is still reached. False: this response needs none. */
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
    // The caller of `ended` gets the error.
    done.catch(() => undefined);
    this.#trials.set(kindOf(outcome), trial);
    return true;
  }

  /** Afterwards, the ticket of the write says whether a rate limit has refused it. */
  async ended({ outcome }: Write): Promise<void> {
    await this.#trials.get(kindOf(outcome))?.done;
  }

  /** Its experiment has not reached its end, such as at the cap. */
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

  /** Sends growing bursts, until they are as many requests as came in the second before the refusal. */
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
