/**
 * The clock that schedules the requests of an open loop. It sleeps between them, to leave the CPU to the target. Each
 * wake-up costs about as much as a request, and interrupts a target on the same machine. So with many requests in
 * flight, it starts several per wake-up (tick).
 */
import { setImmediate as nextTurn } from "node:timers/promises";
import type { Micros } from "../../model/target/operation.ts";
import type { LoopClock } from "./open-loop.ts";

/** One tick starts at most this share of the requests in flight, so it lasts at most this share of their latency. */
const SHARE_MAX = 0.1;
const TICK_MS_MAX = 10;

/**
 * Chooses the time between wake-ups. `perSecond` is this shard's rate. A tick may take only a small share of
 * `lateMicrosMax`, the limit for late starts.
 */
export function tickMsOf(inFlight: number, perSecond: number, lateMicrosMax: Micros): number {
  const ms = Math.floor(
    Math.min((inFlight * SHARE_MAX * 1000) / perSecond, TICK_MS_MAX, (lateMicrosMax * SHARE_MAX) / 1000),
  );
  // A longer tick saves nothing unless it starts at least two requests.
  return ms * perSecond >= 2_000 ? ms : 1;
}

export class StartClock implements LoopClock {
  readonly now: () => Micros;
  /** The tick length of the latest wait. A start can be this late on purpose. */
  tickMs = 1;
  readonly #nextTickMs: () => number;

  constructor(now: () => Micros, nextTickMs: () => number) {
    this.now = now;
    this.#nextTickMs = nextTickMs;
  }

  sleepMs(ms: number): Promise<void> {
    this.tickMs = this.#nextTickMs();
    return new Promise((resolve) => setTimeout(resolve, Math.max(ms, this.tickMs)));
  }

  turnUntil(time: Micros): Promise<void> {
    return this.now() >= time ? nextTurn() : this.sleepMs(1);
  }
}
