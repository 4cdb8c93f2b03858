/**
 * Tells a competing request that still works from one that waits for the paused request. A lock in memory, or a loop
 * that polls the key, shows in no table of lock waits. But such a request sends no new statement, and uses little CPU.
 *
 * A loop gets the whole wait once, because it may give up and go on without the lock. Later plays know it at its second turn.
 */
import { onceFor } from "../../../core/once-for.ts";
import type { TimedStep } from "../background/pauses.ts";
import type { Play, PlaySetting } from "../play.ts";

/** A process that uses this share of a core computes, as a cold JVM or a password hash does. */
const COMPUTING_SHARE = 0.15;

/** For each route: the loops that have gone on for a whole wait. */
const endlessLoopsOf = onceFor((_: PlaySetting["requests"]) => new Set<string>());

export class RivalProgress {
  /** Whether the competing request is stuck in a loop that repeats the same statement. */
  isInLoop = false;
  readonly #play: Play;
  readonly #replica: number;
  readonly #stillMs: number;
  readonly #from: number;
  readonly #member: string | undefined;
  #steps = 0;
  #movedAt = performance.now();
  #cpu: { readonly at: number; readonly ms: number; readonly sent: number } | undefined;

  /**
   * `stillMs`: the time without progress after which the request counts as waiting.
   * `member`: its name, if no other request runs, so that each new statement is its own.
   */
  constructor(play: Play, replica: number, stillMs: number, member?: string) {
    this.#member = member;
    this.#play = play;
    this.#replica = replica % play.replicas;
    this.#stillMs = stillMs;
    this.#from = play.target.gate.timeline.length;
  }

  /**
   * A string that identifies how far the competing request has come: its replica, and the kinds of statements it sent.
   */
  get place(): string {
    const sent = this.#play.target.gate.timeline.slice(this.#from);
    return JSON.stringify([this.#replica, ...new Set(sent.flatMap((one) => (one.isHousekeeping ? [] : one.kind)))]);
  }

  hasStopped(): boolean {
    const { target, service } = this.#play.setting;
    const [now, sent] = [performance.now(), target.gate.timeline.slice(this.#from)];
    const loops = endlessLoopsOf(this.#play.setting.requests);
    const loop = this.#member === undefined ? undefined : loopOf(this.#member, sent);
    this.isInLoop = loop !== undefined && loops.has(loop) && !this.#play.end.isSecondPlay;
    if (this.isInLoop) return true;
    const steps = new Set(sent.map(({ name }) => name)).size;
    if (steps > this.#steps) [this.#steps, this.#movedAt, this.#cpu] = [steps, now, undefined];
    // Reading the CPU time is slow, so it begins only when the request has been still for a while.
    if (now - this.#movedAt < this.#stillMs / 2) return false;
    const cpuMs = (): number => service.running.cpuMs?.(this.#replica) ?? 0;
    this.#cpu ??= { at: now, ms: cpuMs(), sent: sent.length };
    if (now - this.#cpu.at < this.#stillMs / 2) return false;
    const isPolling = sent.length > this.#cpu.sent + 1;
    const isComputing = cpuMs() - this.#cpu.ms > COMPUTING_SHARE * (now - this.#cpu.at);
    this.#cpu = undefined;
    this.isInLoop = isPolling && loop !== undefined;
    if (isPolling && loop !== undefined) loops.add(loop);
    return isPolling || !isComputing;
  }
}

/**
 * Names the loop of a request by all statements that have led to it, with their results.
 * Undefined unless its latest statement has come before, with the same values and the same result.
 */
export function loopOf(member: string, sent: readonly TimedStep[]): string | undefined {
  const steps = sent.flatMap(({ name, ended, isHousekeeping }) => (ended && !isHousekeeping ? { name, ...ended } : []));
  const last = steps.pop();
  if (!steps.some(({ identity, result }) => identity === last?.identity && result === last.result)) return undefined;
  return JSON.stringify([member, ...new Set(steps.map(({ name, result }) => `${name} ${result}`))]);
}
