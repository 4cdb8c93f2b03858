/**
 * Starts the requests of a schedule within a rate limit. A wait delays all later starts, so it does not count as
 * latency and causes no burst.
 */

import type { Micros } from "../../model/target/operation.ts";
import type { Ticket } from "../../operations/run/remote/pace.ts";
import type { Allowance } from "../remote/allowance.ts";
import { loopClock, openLoop } from "../shapes/open-loop.ts";

export interface Turn {
  readonly ticket: Ticket;
  /** The total delay that waiting for the rate limit has added to the schedule so far. */
  readonly heldMicros: Micros;
}

interface Limit {
  readonly allowance: Allowance;
  readonly now: () => Micros;
  readonly signal: AbortSignal;
}

/** Like `openLoop`, but it also ends when no more requests are allowed. */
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
