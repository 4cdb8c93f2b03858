/** Tracks a running background job, and decides how long it must be inactive to count as finished. */

/** The inactivity that ends a job: short after its usual last statement, and longer elsewhere, where it may only be slow. */
const QUIET_MS = { afterLastStep: 20, elsewhere: 400 };

/** The index of a replica, or the name of a worker. */
export type Process = number | string;

export class JobPace {
  /** The process that most recently picked up a job in this trial. */
  worker: Process | undefined;
  /** The statements and calls with which jobs have ended when no fault was injected. */
  readonly #lastSteps = new Set<string>();
  /** The job's latest statement or call. Undefined while the job is paused at a breakpoint and no other job has begun. */
  #step: string | undefined = "";

  get quietMs(): number {
    if (this.worker === undefined) return 0;
    return QUIET_MS[this.#step === undefined || this.#lastSteps.has(this.#step) ? "afterLastStep" : "elsewhere"];
  }

  /** Records a statement or call. `mayBeOfRequest`: a concurrent request may have sent it, and not the job. */
  noteStep(process: Process, name: string, mayBeOfRequest: boolean): void {
    if (process === this.worker && (!mayBeOfRequest || this.#lastSteps.has(name))) this.#step = name;
  }

  /** Remembers the job's latest step as a normal end. Call this after a fault-free request has finished all its work. */
  noteEnd(): void {
    if (this.worker !== undefined && this.#step) this.#lastSteps.add(this.#step);
  }

  async heldDuring<Value>(work: () => Promise<Value>): Promise<Value> {
    this.#step = undefined;
    const value = await work();
    this.#step = "";
    return value;
  }
}
