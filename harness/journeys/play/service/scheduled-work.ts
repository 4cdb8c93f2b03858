/** Runs the timers that a play has caused, such as the back-off of a retry, so that their effects belong to that play. */

import { type PendingTimer, ScheduledTimers } from "../../../service/hooks/scheduled-timers.ts";
import type { RunContext } from "../../../service/run-context.ts";
import { until } from "../../../service/until.ts";
import type { UsualTimers } from "../background/usual-timers.ts";
import type { FailedCall } from "../ending/failed-call.ts";
import type { Gate } from "../gate/gate.ts";
import type { Waits } from "./waits.ts";

/** A timer that is due within this time fires by itself. A later one is fired early. */
export const REAL_MS = { usual: 1_000, patient: 11_000 };
/** On a busy machine, the service may need this long to react to a timer or to a fault. */
export const REACTION_MS = 250;
/** A longer timer is probably an expiry. Firing it could delete a key that a correct service must delete. */
export const RETRY_MS_MAX = 3_600_000;
/** Timers that set further timers get this many turns. After `idle` turns without an effect, they count as a loop. */
const TURNS_MAX = { idle: 3, all: 12 };
/** The timeout of a request lies between these. A shorter timer is a poll, and a longer one an expiry. */
const DEADLINE_MS = { least: 500, most: 120_000 };
const LOOK_EVERY_MS = 50;

interface Scheduling {
  readonly service: RunContext;
  readonly gate: Gate;
  readonly waits: Waits;
  readonly noise: { readonly usualTimers: UsualTimers };
}

export interface Finished {
  readonly hasRun: boolean;
  /** A timer of the play that is still set. */
  readonly left: PendingTimer | undefined;
}

export class ScheduledWork {
  /** The call that the present play has made fail. */
  failedCall: FailedCall | undefined;
  readonly #target: Scheduling;
  readonly #timers: ScheduledTimers | undefined;
  #isLearning = true;

  constructor(target: Scheduling) {
    const { lineHook } = target.service.running;
    this.#target = target;
    this.#timers = lineHook && new ScheduledTimers(lineHook.timers.folder);
  }

  /**
   * Call this before a play or a recording. It runs what the previous play has left, as one that missed its breakpoint
   * may. With `isLearning`, the timers from now on count as usual.
   */
  async begin(isLearning: boolean): Promise<void> {
    const { pending = [], sites = [] } = (await this.#timers?.list({ endsRound: true })) ?? {};
    if (this.#isLearning) for (const [site, ms] of sites) this.#target.noise.usualTimers.add(site, ms);
    else if ((await this.#finish(this.#causedAmong(pending), 0)).hasRun) await this.#timers?.list({ endsRound: true });
    [this.#isLearning, this.failedCall] = [isLearning, undefined];
  }

  /** Runs the timers of the present play, and those that they set. It spends at most `realMs` on real waits. */
  async finish(realMs = REAL_MS.usual): Promise<Finished> {
    return this.#finish(this.#isLearning ? [] : await this.#caused(), realMs);
  }

  /** The timers that are set now. Undefined if a process does not show its timers. */
  async pending(): Promise<readonly PendingTimer[] | undefined> {
    const groups = this.#target.service.running.groups?.();
    const schedule = groups && this.#timers?.areShownBy(groups) ? await this.#timers.list() : undefined;
    return schedule?.isWhole ? schedule.pending : undefined;
  }

  /**
   * Runs the timers that may be the deadline of a paused request, the earliest first, until `hasResponded`. Returns false
   * if a process does not show its timers.
   */
  async runDeadlines(hasResponded: () => boolean): Promise<boolean> {
    const { gate } = this.#target;
    const [pending, listedAt] = [await this.pending(), performance.now()];
    const mayBeDeadline = ({ isNew, ms, canFire }: PendingTimer): boolean =>
      isNew && ms >= DEADLINE_MS.least && ms <= (canFire ? DEADLINE_MS.most : REAL_MS.patient);
    for (const timer of pending?.filter(mayBeDeadline).toSorted((one, other) => one.leftMs - other.leftMs) ?? []) {
      if (hasResponded()) break;
      await this.#run(timer, listedAt + timer.leftMs, 0);
      gate.touch();
      await until(() => hasResponded() || gate.silentMs > REACTION_MS, REAL_MS.usual);
    }
    return pending !== undefined;
  }

  async #finish(first: readonly PendingTimer[], realMs: number): Promise<Finished> {
    const { gate, waits, noise } = this.#target;
    const realEnd = performance.now() + realMs;
    const effects = (): number => gate.observed.filter(({ isDurable }) => isDurable).length;
    let [timers, turns, idleTurns] = [first, 0, 0];
    for (; turns < TURNS_MAX.all; turns += 1) {
      const mayRun = ({ leftMs, canFire }: PendingTimer): boolean =>
        leftMs <= (canFire ? RETRY_MS_MAX : REAL_MS.patient);
      const [due, before, listedAt] = [timers.filter(mayRun), effects(), performance.now()];
      if (due.length === 0) break;
      for (const timer of due.toSorted((one, other) => one.leftMs - other.leftMs)) {
        await this.#run(timer, listedAt + timer.leftMs, realEnd);
        gate.touch();
        await waits.drain(REACTION_MS, true);
      }
      timers = await this.#caused();
      idleTurns = effects() > before ? 0 : idleTurns + 1;
      if (idleTurns < TURNS_MAX.idle) continue;
      const loops = timers.filter(({ site }) => due.some((one) => one.site === site));
      for (const { site, ms } of loops) noise.usualTimers.add(site, ms);
      timers = timers.filter((one) => !loops.includes(one));
    }
    return { hasRun: turns > 0, left: timers[0] };
  }

  async #run(timer: PendingTimer, dueAt: number, realEnd: number): Promise<void> {
    if (timer.canFire && dueAt > realEnd) return this.#timers?.fire(timer);
    const isOver = async (): Promise<boolean> => {
      this.#target.service.signal.throwIfAborted();
      const { pending = [] } = (await this.#timers?.list()) ?? {};
      return !pending.some(({ id, socket }) => id === timer.id && socket === timer.socket);
    };
    await until(isOver, dueAt - performance.now(), LOOK_EVERY_MS);
  }

  async #caused(): Promise<readonly PendingTimer[]> {
    return this.#causedAmong((await this.#timers?.list())?.pending ?? []);
  }

  #causedAmong(timers: readonly PendingTimer[]): readonly PendingTimer[] {
    return timers.filter((one) => one.isNew && !this.#target.noise.usualTimers.has(one));
  }
}
