/**
 * Shortens waits. It asks the service's processes for their timers, and ends a wait if nothing would happen during it.
 * No timer is skipped: polling timers fire early, and if any other timer is due, the wait takes its real time.
 */
import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { withTimeLimit } from "../../../http/burst/time-limit.ts";
import { type Answer, ClockSockets, type Idle } from "../../../service/hooks/clock-sockets.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { until } from "../../../service/until.ts";
import type { Polls } from "../background/polls.ts";
import type { Gate } from "../gate/gate.ts";
import type { Origin } from "./origin.ts";

/** This share of each wait takes real time, for work that a process cannot report, such as a native driver's login. */
const REAL = { share: 0.1, mostMs: 50 };
/** A wait up to this length is cheaper than firing a poll early. */
const SHORT_MS = 15;
/**
 * The delay before a process is asked again whether it is idle, as a share of the time since the last activity. So a
 * long task is rarely interrupted.
 */
const AGAIN = { share: 0.125, mostMs: 50 };
const ANSWER_MS = 1_000;

interface Clocked {
  readonly service: RunContext;
  readonly gate: Gate;
  readonly polls: Polls;
  readonly origin: Origin;
}

/** What is known about one period in which the service is idle. */
interface Silence {
  readonly since: number;
  /** By how much the polls are ahead of the real time. */
  skippedMs: number;
  /** Set if the service read the time after a poll fired early. That poll might find work at its real time. */
  needsRealPolls: boolean;
  /** How often the polls were fired because a play waited for them. */
  firings: number;
}

export class ServiceClock implements Disposable {
  /** Resolves when the processes have reported their timers. Undefined if no such query is in progress. */
  asking: Promise<void> | undefined;
  readonly #target: Clocked;
  readonly #sockets: ClockSockets | undefined;
  #silence: Silence = { since: 0, skippedMs: 0, needsRealPolls: false, firings: 0 };
  #isLearning = true;
  /** When the next non-polling timer is due, according to the processes' latest report. */
  #nextTimerAt = 0;
  #askAt = 0;
  #turn = 0;

  constructor(target: Clocked) {
    this.#target = target;
    const { lineHook, groups, storeProxies, broker, dependencies, otherServers = [] } = target.service.running;
    // A mock that forwards to the user's own server may call the service at any time, so waits cannot be shortened.
    const isForwarded = dependencies?.mocks.some(({ file }) => file.forward !== undefined);
    const isSeen = storeProxies.length > 0 && !broker && !isForwarded && otherServers.length === 0;
    if (lineHook && groups && isSeen) this.#sockets = new ClockSockets(lineHook.timers.folder, groups);
  }

  /** The time until the processes may be asked again whether they are idle. */
  get untilNextMs(): number {
    return this.#isOn ? Math.max(1, this.#askAt - performance.now()) : Infinity;
  }

  /** Whether a non-polling timer has become due since `from`, according to the processes' latest report. */
  hasFiredSince(from: number): boolean {
    return this.#nextTimerAt > from - SHORT_MS && this.#nextTimerAt <= performance.now();
  }

  /** Waits for `ms`, or until the processes show that only their polls will run in that time. */
  async untilStarted(ms: number): Promise<void> {
    const end = performance.now() + ms;
    const hasStarted = (): boolean => {
      this.proveSilence(end - this.#target.gate.activeAt);
      return this.#nextTimerAt >= end;
    };
    await until(hasStarted, ms);
  }

  /** Call this after observing the idle service. Timers that have repeatedly sent statements then count as polls. */
  async learnPolls(): Promise<void> {
    this.#begin(async () => void (await this.#ask(this.#sockets?.names() ?? [], 0)));
    if (this.asking) await withTimeLimit(this.asking, ANSWER_MS);
    this.#isLearning = false;
  }

  /** Asks the processes whether they stay idle for `ms` after the last activity, and sets `gate.proof`. */
  proveSilence(ms: number): void {
    const { gate } = this.#target;
    const isTime = performance.now() >= this.#askAt || gate.activeAt !== this.#silence.since;
    if (isTime && !gate.isAsked && !gate.open.isBusy) this.#begin((silence) => this.#prove(silence, ms));
  }

  /** Fires the polls of one process now. While the service stays idle, the minimum gap between calls doubles. */
  firePolls(periodMsMax: number): void {
    const { gate, polls } = this.#target;
    if (!this.#maySkip || this.#sockets?.polls.length === 0) return;
    if (gate.activeAt === this.#silence.since && performance.now() < polls.firedAt + 2 ** this.#silence.firings) return;
    this.#begin(async (silence) => {
      const names = this.#sockets?.names() ?? [];
      for (const _ of names) {
        const [answer] = await this.#ask(names.slice(this.#turn++ % names.length).slice(0, 1), periodMsMax);
        if (answer?.isBusy === false && answer.hasSkipped && answer.pollMs <= periodMsMax) break;
      }
      silence.firings += 1;
    });
  }

  [Symbol.dispose](): void {
    this.#sockets?.[Symbol.dispose]();
  }

  get #isOn(): boolean {
    const { gate, service } = this.#target;
    const { storeProxies, workers } = service.running;
    // A store may push a message at any time, as after `LISTEN`, and the processes cannot predict that.
    const mayNotify =
      storeProxies.some((one) => one.mayNotify) || workers?.all.some(({ proxy }) => proxy?.mayNotify !== false);
    return this.#sockets !== undefined && !gate.keepsRealTime && !mayNotify;
  }

  get #maySkip(): boolean {
    const { gate, polls, origin } = this.#target;
    if (gate.keepsRealTime || gate.heldPolls || gate.pollsWaitFor || origin.hasDelayedJobs) return false;
    // The interval of a poll is learnt in real time.
    return !this.#isLearning || (gate.isUnasked && !polls.hasUnknownPeriod);
  }

  #begin(work: (silence: Silence) => Promise<void>): void {
    const { gate } = this.#target;
    if (this.asking || !this.#isOn) return;
    if (gate.activeAt !== this.#silence.since)
      this.#silence = { since: gate.activeAt, skippedMs: 0, needsRealPolls: false, firings: 0 };
    this.asking = work(this.#silence).finally(() => {
      this.asking = undefined;
    });
  }

  async #prove(silence: Silence, ms: number): Promise<void> {
    const { gate, polls } = this.#target;
    const realMs = Math.min(REAL.share * (ms - SHORT_MS), REAL.mostMs);
    for (let skipMs = 0; gate.activeAt === silence.since && !gate.isAsked && !gate.keepsRealTime; ) {
      const { silentMs } = gate;
      const names = this.#sockets?.names() ?? [];
      const answers = await this.#ask(names, skipMs);
      const idle = answers.filter((one) => !one.isBusy);
      const againMs = Math.min(AGAIN.share * Math.min(silentMs, performance.now() - polls.firedAt), AGAIN.mostMs);
      this.#askAt = performance.now() + (names.length > 0 ? againMs : ms);
      if (skipMs > 0) {
        if (idle.filter(({ hasSkipped }) => hasSkipped).length === names.length) silence.skippedMs += skipMs;
        skipMs = 0;
        await sleep(1);
        continue;
      }
      if (names.length === 0 || idle.length < names.length || silentMs >= ms) return;
      const least = (field: "timerMs" | "pollMs" | "periodMs"): number =>
        Math.min(...idle.map((one: Idle) => one[field]));
      const untilTimerMs = silentMs + least("timerMs");
      const untilPollMs = silentMs + least("pollMs") + (silence.needsRealPolls ? 0 : silence.skippedMs);
      if (silentMs >= realMs) {
        gate.proof = { since: silence.since, ms: Math.min(untilTimerMs, untilPollMs) };
        this.#nextTimerAt = silence.since + untilTimerMs;
      }
      const isWorthIt = untilPollMs < ms && ms <= untilTimerMs && ms - silentMs > SHORT_MS;
      if (!isWorthIt || silence.needsRealPolls || !this.#maySkip) return;
      skipMs = least("periodMs");
    }
  }

  async #ask(names: readonly string[], skipMs: number): Promise<readonly Answer[]> {
    const [sockets, { gate, polls }] = [this.#sockets, this.#target];
    if (sockets === undefined) return [];
    const silence = this.#silence;
    const hasFired = polls.firedAt > silence.since;
    if (skipMs > 0) polls.firedAt = performance.now();
    const answers = await Promise.all(names.map((name) => sockets.ask(name, { skipMs, learns: this.#isLearning })));
    for (const answer of answers) silence.needsRealPolls ||= hasFired && !answer.isBusy && answer.hasReadTime;
    const fresh = answers.flatMap(({ recurring = [] }) => recurring).filter((site) => !sockets.polls.includes(site));
    // Treat no timer as a poll if the service calls a dependency: firing it early could add an extra effect.
    if (fresh.length > 0 && gate.begunCalls.length === 0 && gate.observed.every(({ at }) => at.kind !== "lookup"))
      sockets.polls = [...new Set([...sockets.polls, ...fresh])];
    // The service may have sent a statement before it answered. Yield once, so that the gate sees that statement.
    await nextTurn();
    return answers;
  }
}
