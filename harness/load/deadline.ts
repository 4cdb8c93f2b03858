/**
 * When a load must end: two minutes and a tenth of its duration after its traffic, or ten seconds after Ctrl-C. All waits
 * share this one deadline. Each phase ends a little before it, so that the later ones still have time.
 */

const PHASES = ["service", "judge", "shutdown"] as const;

/** The `service` phase waits for clients, jobs, and recovery. The time after `shutdown` is for the reports. */
export type Phase = (typeof PHASES)[number];

const BASE_MS = 120_000;
const DURATION_SHARE = 0.1;
/** The service gets 80 s or more, because a rate limit often counts by the minute. The judge works meanwhile. */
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

  /** Call it when the traffic has ended. Only the first call counts. */
  begin(durationMs: number): void {
    if (this.#beganAt !== null) return;
    const wholeMs = this.#baseMs + DURATION_SHARE * durationMs;
    this.#endWithin({
      service: SERVICE_SHARE * wholeMs,
      judge: wholeMs - RESERVED_SHARES.judge * this.#baseMs,
      shutdown: wholeMs - RESERVED_SHARES.shutdown * this.#baseMs,
    });
  }

  /** Infinity while the traffic goes on. */
  leftMs(phase: Phase): number {
    return Math.max(0, this.#ends[phase].at - performance.now());
  }

  /** Stops waiting at the end of the phase. The work may then go on, and its error is dropped. */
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
