/**
 * The deadline for the work after a load's traffic: two minutes plus a tenth of the load's duration, or ten seconds
 * after Ctrl-C. All waits share it. Each phase ends early enough to leave time for the later phases.
 */

const PHASES = ["service", "judge", "shutdown"] as const;

/** The `service` phase waits for clients, jobs, and recovery. The time after `shutdown` is for the reports. */
export type Phase = (typeof PHASES)[number];

const BASE_MS = 120_000;
const DURATION_SHARE = 0.1;
/**
 * The share of the time spent waiting for the service. It gives at least 80 s, because rate limits often reset each
 * minute. The judge works in parallel.
 */
const SERVICE_SHARE = 2 / 3;
/** The time reserved after the end of each phase, as a share of `BASE_MS`. */
const RESERVED_SHARES = { judge: 1 / 10, shutdown: 1 / 20 };
/**
 * The phase ends after Ctrl-C. Requests with the default timeout can still finish, and the reports are written before
 * the command line exits.
 */
const AFTER_INTERRUPT_MS = { service: 2_200, judge: 4_800, shutdown: 5_500 };

export const TIME_IS_OVER = Symbol("the time is over");

export class Deadline implements Disposable {
  /** Resolves when the traffic has ended, or the load was interrupted. */
  readonly begun: Promise<void>;
  readonly #interruption: AbortSignal;
  readonly #baseMs: number;
  readonly #ends = { service: new PhaseEnd(), judge: new PhaseEnd(), shutdown: new PhaseEnd() };
  #begin = (): void => undefined;
  #beganAt: number | null = null;

  /** Only tests change `baseMs`. */
  constructor(interruption: AbortSignal, baseMs = BASE_MS) {
    this.#interruption = interruption;
    this.#baseMs = baseMs;
    this.begun = new Promise((resolve) => {
      this.#begin = resolve;
    });
    if (interruption.aborted) this.#hurry();
    else interruption.addEventListener("abort", this.#hurry);
  }

  /** Starts the countdown. Call this when the traffic has ended. Later calls have no effect. */
  begin(durationMs: number): void {
    if (this.#beganAt !== null) return;
    const wholeMs = this.#baseMs + DURATION_SHARE * durationMs;
    this.#endWithin({
      service: SERVICE_SHARE * wholeMs,
      judge: wholeMs - RESERVED_SHARES.judge * this.#baseMs,
      shutdown: wholeMs - RESERVED_SHARES.shutdown * this.#baseMs,
    });
  }

  /** The time until the phase ends, or Infinity while the traffic is still running. */
  leftMs(phase: Phase): number {
    return Math.max(0, this.#ends[phase].at - performance.now());
  }

  /**
   * Waits for `work`, or resolves to `TIME_IS_OVER` when the phase ends. The work is not cancelled, and a later error
   * from it is ignored.
   */
  within<Value>(phase: Phase, work: Promise<Value>): Promise<Value | typeof TIME_IS_OVER> {
    return Promise.race([work, this.#ends[phase].reached]);
  }

  get isInterrupted(): boolean {
    return this.#interruption.aborted;
  }

  /** Says when a phase ended, as part of a message. */
  get when(): string {
    if (this.isInterrupted) return "when the load was interrupted";
    const seconds = Math.round((performance.now() - (this.#beganAt ?? 0)) / 1000);
    return `when the time was over, ${seconds} s after the traffic`;
  }

  readonly #hurry = (): void => this.#endWithin(AFTER_INTERRUPT_MS);

  #endWithin(ms: Readonly<Record<Phase, number>>): void {
    this.#beganAt ??= performance.now();
    for (const phase of PHASES) this.#ends[phase].moveUp(ms[phase]);
    this.#begin();
  }

  [Symbol.dispose](): void {
    this.#interruption.removeEventListener("abort", this.#hurry);
    for (const phase of PHASES) clearTimeout(this.#ends[phase].timer);
  }
}

class PhaseEnd {
  at = Infinity;
  timer: NodeJS.Timeout | undefined;
  readonly reached: Promise<typeof TIME_IS_OVER>;
  #reach = (): void => undefined;

  constructor() {
    this.reached = new Promise((resolve) => {
      this.#reach = () => resolve(TIME_IS_OVER);
    });
  }

  /** Moves the end earlier, and never later. */
  moveUp(inMs: number): void {
    if (performance.now() + inMs >= this.at) return;
    this.at = performance.now() + inMs;
    clearTimeout(this.timer);
    this.timer = setTimeout(this.#reach, inMs);
  }
}
