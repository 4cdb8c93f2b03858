/** Follows the job that a poll has found, and says how much silence ends it. */

/** After a step at which no clean job has ended, the job may only be slow. */
const QUIET_MS = { afterLastStep: 20, elsewhere: 400 };

/** A replica, or the name of a worker. */
export type Process = number | string;

export class JobPace {
  /** The process whose poll last found work in this play. */
  worker: Process | undefined;
  /** The steps at which clean jobs have ended. */
  readonly #lastSteps = new Set<string>();
  /** The step that came last. Undefined: a breakpoint holds the job, and no other job has begun. */
  #step: string | undefined = "";

  get quietMs(): number {
    if (this.worker === undefined) return 0;
    return QUIET_MS[this.#step === undefined || this.#lastSteps.has(this.#step) ? "afterLastStep" : "elsewhere"];
  }

  /** `mayBeOfRequest`: a request runs beside the job, perhaps in its process. */
  noteStep(process: Process, name: string, mayBeOfRequest: boolean): void {
    if (process === this.worker && (!mayBeOfRequest || this.#lastSteps.has(name))) this.#step = name;
  }

  /** Call it when a clean play has done all of its work. */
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
