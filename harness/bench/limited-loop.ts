/** Starts the requests of a schedule within a rate limit. A wait moves all later starts, so it is in no latency and makes no burst. */
import type { Allowance } from "../load/remote/allowance.ts";
import { loopClock, openLoop } from "../load/shapes/open-loop.ts";
import type { Micros } from "../model/target/operation.ts";
import type { Ticket } from "../runner/remote/pace.ts";

export interface Turn {
  readonly ticket: Ticket;
  /** How far the rate limit has moved the schedule so far. */
  readonly heldMicros: Micros;
}

interface Limit {
  readonly allowance: Allowance;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
}

/** As `openLoop`. It also ends when the allowance does. */
export async function limitedLoop(
  times: readonly Micros[],
  { allowance, now, signal }: Limit,
  start: (index: number, late: Micros, turn: Turn) => boolean,
): Promise<void> {
  const clock = loopClock(now);
  let heldMicros = 0;
  for (const [index, time] of times.entries()) {
    await openLoop([time + heldMicros], clock, () => true);
    const from = now();
    const ticket = signal.aborted ? null : await allowance.turn(signal);
    const late = from - time - heldMicros;
    heldMicros += now() - from;
    if (ticket === null || !start(index, late, { ticket, heldMicros })) return;
  }
}
