/**
 * Tells a competing request that still works from one that waits for the paused request. A lock in memory, or a loop
 * that polls the key, shows in no table of lock waits. But such a request sends no new statement, and uses little CPU.
 */
import type { Play } from "../play.ts";

/** A process that uses this share of a core computes, as a cold JVM or a password hash does. */
const COMPUTING_SHARE = 0.15;

export class RivalProgress {
  readonly #play: Play;
  readonly #replica: number;
  readonly #stillMs: number;
  readonly #from: number;
  #steps = 0;
  #movedAt = performance.now();
  #cpu: { readonly at: number; readonly ms: number; readonly sent: number } | undefined;

  /** `stillMs`: the time without progress after which the request counts as waiting. */
  constructor(play: Play, replica: number, stillMs: number) {
    this.#play = play;
    this.#replica = replica % play.setting.replicas;
    this.#stillMs = stillMs;
    this.#from = play.setting.target.gate.timeline.length;
  }

  hasStopped(): boolean {
    const { target, tools } = this.#play.setting;
    const [now, sent] = [performance.now(), target.gate.timeline.slice(this.#from)];
    const steps = new Set(sent.map(({ name }) => name)).size;
    if (steps > this.#steps) [this.#steps, this.#movedAt, this.#cpu] = [steps, now, undefined];
    // Reading the CPU time is slow, so it begins only when the request has been still for a while.
    if (now - this.#movedAt < this.#stillMs / 2) return false;
    const cpuMs = (): number => tools.stage.running.cpuMs?.(this.#replica) ?? 0;
    this.#cpu ??= { at: now, ms: cpuMs(), sent: sent.length };
    if (now - this.#cpu.at < this.#stillMs / 2) return false;
    const isPolling = sent.length > this.#cpu.sent + 1;
    const isComputing = cpuMs() - this.#cpu.ms > COMPUTING_SHARE * (now - this.#cpu.at);
    this.#cpu = undefined;
    return isPolling || !isComputing;
  }
}
