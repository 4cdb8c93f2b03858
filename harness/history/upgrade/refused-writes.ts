/**
 * Numbers the refused writes in a history of the first release (0.1.0, commit e2fbbbd).
 *
 * That release made the database refuse up to 24 writes of an operation, one at a time, without numbering them. Current
 * `write-refused` events have the write's number (`moment`), and say whether it is the last one tried (`isLastTried`).
 */
import type { Event } from "../../model/run/event.ts";

type FaultEvent = Extract<Event, { type: "fault" }>;

const MOMENTS_MAX = 24;

export class RefusedWrites {
  /** For each scenario, the number of the most recently refused write. */
  readonly #moments = new Map<string, number>();

  numbered(event: FaultEvent): FaultEvent {
    if (event.fault !== "write-refused" || event.moment !== undefined) return event;
    const last = this.#moments.get(event.scenario) ?? 0;
    const moment = event.state === "injected" ? last + 1 : last;
    const isLastTried = moment === MOMENTS_MAX;
    // Restarts the count after a fault that never fired. The operation had no more writes, so the next fault belongs to
    // another operation.
    const isOver = event.state === "healed" && (event.struck === undefined || isLastTried);
    this.#moments.set(event.scenario, isOver ? 0 : moment);
    return { ...event, moment, isLastTried };
  }
}
