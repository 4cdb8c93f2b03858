/**
 * Controls when the service's timed jobs run. A trial moves timestamps in rows into the past, so that a job has work.
 * The job must then start only when the trial asks for it, and not on its own schedule.
 */

import { type Exchange, exchangeOf } from "../../../http/burst/exchange.ts";
import { Settlement } from "../../../http/burst/settlement.ts";
import type { TimedJob } from "../../../model/run/timed-job.ts";
import { outcomeOfExit } from "../../../model/target/command.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { deferred } from "../../../service/deferred.ts";
import type { LongTimer } from "../../../service/hooks/timer-sockets.ts";
import type { RunningTarget } from "../../../service/running-target.ts";
import { until } from "../../../service/until.ts";
import { ANY_TABLE, type Polls } from "../background/polls.ts";
import type { Gate } from "../gate/gate.ts";
import type { Checkpoint } from "../state/checkpoint.ts";
import { ExtraStarts } from "./extra-starts.ts";

/** A job that returns no promise counts as ended when its process has been idle for this long. */
const SILENT_MS = 150;
/** How long to wait for a job's timer to be set, after a restart or while the job still runs. */
const UNTIL_SET_MS = 5_000;
/** A job may repeat by setting a new timer after each run. This is how long to wait for that timer after a run. */
const SET_AGAIN_MS = 1_000;
/** Polling statements stay paused for at most this long, because a restarting process may wait for one to finish. */
const POLLS_HELD_MS_MAX = 10_000;
/** The timeout for a job outside the trial's plan. Such a job has no measured duration to derive a timeout from. */
const ASIDE_MS_MAX = 10_000;
const LOOK_EVERY_MS = 10;

const DONE = outcomeOfExit(0, "");
const KILLED: Outcome = { kind: "indeterminate", reason: "killed", detail: "its process has ended" };

export class JobClock {
  readonly starts: ExtraStarts;
  /** The timers and commands that the recording has woken, by name, with the tables that they have used. */
  readonly recurring = new Map<string, { readonly job: TimedJob; readonly tables: ReadonlySet<string> }>();
  readonly #running: () => RunningTarget;
  readonly #gate: Gate;
  readonly #polls: Polls;
  #held: Checkpoint["waitingJobs"];
  #lastWoken: LongTimer | undefined;
  readonly #awake = new Set<LongTimer>();
  /** The timers that were not set again while `stopTimers` waited, for example because an error ended their loop. */
  #lost: readonly string[] = [];

  constructor(running: () => RunningTarget, gate: Gate, polls: Polls) {
    this.#running = running;
    this.#gate = gate;
    this.#polls = polls;
    this.starts = new ExtraStarts(running, gate);
  }

  get held(): Checkpoint["waitingJobs"] {
    return this.#held;
  }

  /**
   * Keeps these jobs from starting on their own schedule. Call this each time that a checkpoint is restored, while the
   * gate is pausing the service's statements.
   */
  hold(jobs: Checkpoint["waitingJobs"]): void {
    if (jobs === undefined && this.#held === undefined) return;
    this.#held = jobs;
    this.#running().lineHook?.timers.hold(jobs?.map(({ name }) => name) ?? []);
    this.#polls.skipsSlowOnes = jobs !== undefined;
    this.#gate.releasePolls();
    this.#gate.pollsGoSingly = jobs?.some(({ kind }) => kind === "polls") ?? false;
    if (!this.#gate.pollsGoSingly) return;
    const held = deferred();
    this.#gate.heldPolls = held;
    setTimeout(() => this.#gate.heldPolls === held && this.#gate.releasePolls(), POLLS_HELD_MS_MAX).unref();
  }

  /** Call this before backdating stored times. It keeps all known timers from firing until the next restore. */
  async holdTimers(): Promise<void> {
    const timers = [...this.recurring.values()].flatMap(({ job }) => (job.kind === "timer" ? job : []));
    if (this.#held !== undefined || timers.length === 0) return;
    this.hold(timers);
    await this.stopTimers(timers);
  }

  /**
   * Keeps the timers of these jobs from firing, and waits until each is set again, which shows that its job has ended.
   * A job that began earlier, or at startup, may not have sent a statement yet. It must end before the rows become due.
   */
  async stopTimers(jobs: readonly TimedJob[] = []): Promise<void> {
    if (jobs.length === 0) return;
    const { lineHook, urls } = this.#running();
    lineHook?.timers.hold([...(this.#held ?? []), ...jobs].map(({ name }) => name));
    const repeating = jobs.filter(({ kind, name }) => kind === "timer" && this.recurring.has(name));
    const lost = this.#lost;
    const areSet = async (): Promise<boolean> => {
      const timers = await this.#timers();
      this.#lost = repeating.flatMap((job) =>
        urls.flatMap((_, replica) => (timerAmong(timers, job, replica) ? [] : `${job.name} ${replica}`)),
      );
      return this.#lost.every((one) => lost.includes(one));
    };
    if (repeating.length > 0) await until(areSet, UNTIL_SET_MS, LOOK_EVERY_MS);
  }

  /** Whether the job that was woken last has set its timer again, which shows that it repeats. */
  async isSetAgain(): Promise<boolean> {
    const isSet = async () => (await this.#timers()).some((one) => isSame(one, this.#lastWoken));
    await until(isSet, SET_AGAIN_MS, LOOK_EVERY_MS);
    return isSet();
  }

  /** Runs a job that is not part of the trial's plan. */
  async runAside(job: TimedJob): Promise<void> {
    const exchange = this.exchange(job, 0, ASIDE_MS_MAX);
    // The gap before this run must not be taken for the interval of a poll.
    this.#polls.skipsSlowOnes = true;
    await this.#gate.asking(() => {
      exchange.release();
      return exchange.outcome;
    });
    this.#polls.skipsSlowOnes = this.#held !== undefined;
  }

  /**
   * Wraps one run of a job as an `Exchange`, so that a trial can treat it like a request. `release()` starts the job.
   */
  exchange(job: TimedJob, replica: number, timeoutMs: number): Exchange {
    const { commands } = this.#running();
    if (job.kind === "command" && commands) return commands.exchange(job.name, replica, timeoutMs, true);
    const stop = new AbortController();
    const settlement = new Settlement(() => stop.abort());
    const start = () =>
      void this.#run(job, replica, stop.signal)
        .catch((error: Error): Outcome => ({ kind: "refused", reason: error.message }))
        .then((outcome) => settlement.settle(outcome));
    return exchangeOf(
      settlement,
      { timeoutMs: job.ofStart && commands ? commands.limitMs(timeoutMs) : timeoutMs },
      { atBarrier: Promise.resolve(), wake: () => undefined, sendRest: start },
    );
  }

  async #run(job: TimedJob, replica: number, signal: AbortSignal): Promise<Outcome> {
    if (job.kind === "polls") {
      this.#polls.wrote([ANY_TABLE]);
      this.#gate.releasePolls();
      return DONE;
    }
    if (job.ofStart) return this.starts.run(job.ofStart, replica, signal, this.#silenceOf(replica));
    const timer = await this.#timerOf(job, replica, signal);
    if (timer === undefined) return { kind: "refused", reason: "its timer is not set" };
    // Do not start a job with a long interval while it still runs in the same process.
    // In production, each of its runs would end before the next one begins.
    if (!timer.mayOverlap && [...this.#awake].some((one) => isSame(one, timer))) return DONE;
    const { length } = this.#gate.observed;
    this.#lastWoken = { ...timer, name: job.name };
    this.#awake.add(timer);
    const outcome = await this.#wake(timer, signal).finally(() => this.#awake.delete(timer));
    const hasOnlySetTimer = timer.name !== job.name && this.#gate.observed.length === length;
    return hasOnlySetTimer ? this.#run({ ...job, startedBy: undefined }, replica, signal) : outcome;
  }

  async #wake(timer: LongTimer, signal: AbortSignal): Promise<Outcome> {
    const isSilent = this.#silenceOf(timer.process);
    const woken = await this.#running().lineHook?.timers.wake(timer, signal);
    if (woken === undefined) return KILLED;
    if (woken.error !== undefined) return outcomeOfExit(1, woken.error);
    if (woken.hasEnded) return DONE;
    this.#gate.touch();
    await until(() => signal.aborted || isSilent(), Infinity, LOOK_EVERY_MS);
    return DONE;
  }

  /**
   * Returns a function that tells whether a job has ended. Call `#silenceOf` before the job starts. The job counts as
   * ended when the service is idle, and all statements and calls that `process` has sent since then have finished.
   */
  #silenceOf(process: LongTimer["process"]): () => boolean {
    const { flights } = this.#gate.open;
    const ofOthers = new Set(flights.values());
    return () =>
      this.#gate.isQuiet(SILENT_MS) &&
      [...flights.values()].every((one) => one.process !== process || ofOthers.has(one));
  }

  async #timerOf(job: TimedJob, replica: number, signal: AbortSignal): Promise<LongTimer | undefined> {
    let own: LongTimer | undefined;
    const isFound = async (): Promise<boolean> => {
      // Include the jobs that are running now, because a repeating job may set its next timer only when it ends.
      const found = timerAmong([...this.#awake, ...(await this.#timers())], job, replica);
      own = found && { ...found };
      return own !== undefined || signal.aborted;
    };
    await until(isFound, UNTIL_SET_MS, LOOK_EVERY_MS);
    return own;
  }

  async #timers(): Promise<readonly LongTimer[]> {
    return (await this.#running().lineHook?.timers.list()) ?? [];
  }
}

function timerAmong(all: readonly LongTimer[], job: TimedJob, replica: number): LongTimer | undefined {
  const timers = all.filter(({ name }) => name === job.name || name === job.startedBy);
  const sockets = [...new Set(timers.map(({ socket }) => socket))].sort();
  return timers.find(({ socket, process }) =>
    job.isOfFewProcesses ? socket === sockets[replica % sockets.length] : process === replica,
  );
}

function isSame(one: LongTimer, other: LongTimer | undefined): boolean {
  return one.socket === other?.socket && one.name === other.name;
}
