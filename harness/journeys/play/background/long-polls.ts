/**
 * Turns the short polls of a queue's worker into long polls. A worker of Asynq that finds no job sleeps for about a second,
 * and the next play would wait for it. So its poll stays at the gate until a play needs it, as on a slow network.
 *
 * A play need not wait for such a poll while no job waits. It still reads the store to know whether a job is left.
 */
import type { Statement } from "../../../service/store-proxy/statement.ts";
import { polledListOf } from "../../../service/stores/list.ts";

/** The longest delay. It stays below 3 s, the default read timeout of the worker's Redis client. */
const HOLD_MS = 2_000;
/** If no play asks for a new job, it starts after this time, as it would on average. Its handler may wait for it. */
const UNASKED_MS = 500;
/** A worker polls its queues one after the other. Polls that follow within this time belong to one round. */
const ROUND_MS = 200;

export class LongPolls {
  /** How many jobs wait in each list. */
  readonly #jobs = new Map<string, number>();
  readonly #held = new Set<() => void>();
  #roundEndsAt = 0;
  #timer: NodeJS.Timeout | undefined;
  #isWanted = false;
  #hasRestoredJobs = false;

  get mayHaveJobs(): boolean {
    return this.#hasRestoredJobs || this.#jobs.size > 0;
  }

  /** Resolves when a poll for a job may go to the store. */
  async hold(): Promise<void> {
    if (!this.#isWanted && performance.now() >= this.#roundEndsAt)
      await new Promise<void>((resolve) => {
        const go = (): void => {
          clearTimeout(limit);
          this.#held.delete(go);
          resolve();
        };
        const limit = setTimeout(go, HOLD_MS).unref();
        this.#held.add(go);
      });
    this.#roundEndsAt = performance.now() + ROUND_MS;
  }

  /** Counts the jobs that a finished command has added or taken. */
  note(statement: Statement, result: string): void {
    const { list, isPoll } = polledListOf(statement) ?? {};
    if (list === undefined) return;
    const count = this.#jobs.get(list) ?? 0;
    if (!isPoll) {
      const added = jobsAddedBy(statement, result);
      if (added <= 0) return;
      this.#jobs.set(list, count + added);
      this.#timer ??= setTimeout(() => this.startJobs(), UNASKED_MS).unref();
    } else if (result !== "null" && count > 1) this.#jobs.set(list, count - 1);
    else if (this.#jobs.delete(list) && this.#jobs.size === 0) this.reset(this.#hasRestoredJobs);
  }

  /** Lets the polls go on until they have taken all waiting jobs, so that those jobs can still race. */
  startJobs(): void {
    if (this.#jobs.size === 0) return;
    this.#isWanted = true;
    this.release();
  }

  /** Lets the workers finish one round of polls. */
  release(): void {
    for (const go of this.#held) go();
  }

  /** Forgets the counts, as after a restore. If the store has jobs that were not counted, no poll is held. */
  reset(hasJobs: boolean): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#jobs.clear();
    this.#roundEndsAt = 0;
    this.#isWanted = hasJobs;
    this.#hasRestoredJobs = hasJobs;
    if (hasJobs) this.release();
  }
}

/** A script that returns a list only reads statistics. After a reply without a count, the polls go on until one finds nothing. */
function jobsAddedBy({ text }: Statement, result: string): number {
  if (text.startsWith("eval") && /^(empty|\d+ values)$/.test(result)) return 0;
  return Number.isInteger(Number(result)) ? Number(result) : Infinity;
}
