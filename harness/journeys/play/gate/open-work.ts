/** Tracks the statements, calls, and transactions that the service has begun and not yet finished. */
import type { SeenCall } from "../../../service/mocks/seen-call.ts";
import type { HeldSession } from "../../../service/store-proxy/held-session.ts";
import type { Process } from "../background/job-pace.ts";
import type { TimedStep } from "../background/pauses.ts";
import type { Numbered } from "./breakpoints.ts";

/** A statement or a transaction that is silent for this long is stuck. */
export const STUCK_MS = 2_000;

/** A statement or call that awaits its result. */
export interface Flight {
  readonly process: Process;
  /** When it was sent, or when a breakpoint let it go on. */
  at: number;
  /** Undefined for background polling, which is not numbered. */
  readonly statement: Numbered | undefined;
  readonly outline: Numbered | undefined;
  readonly timed: TimedStep | undefined;
  /** True if a new process sent this statement before its startup job began, for example in a migration. */
  readonly precedesJob?: true;
}

export class OpenWork {
  readonly flights = new Map<HeldSession | SeenCall, Flight>();
  /** The open transactions that have changed or locked something. */
  readonly locking = new Set<HeldSession>();
  /** The sessions and calls that are paused at a breakpoint. */
  readonly held = new Set<HeldSession | SeenCall>();

  /** The sessions whose statement the database is executing now. */
  get sessionsAtWork(): readonly HeldSession[] {
    return [...this.flights.keys()].flatMap((one) => ("pid" in one && !this.held.has(one) ? one : []));
  }

  /** Whether any work is in progress. While a breakpoint pauses a step, that step and open transactions do not count. */
  get isBusy(): boolean {
    const open = [...this.flights.keys(), ...(this.held.size > 0 ? [] : this.locking)];
    return open.some((one) => !this.held.has(one));
  }

  dropEnded(): void {
    for (const session of this.locking) if (session.isEnded || !session.isInTransaction) this.locking.delete(session);
    for (const session of this.sessionsAtWork) if (session.isEnded) this.flights.delete(session);
  }
}
