/**
 * Converts events that the first release (0.1.0, commit e2fbbbd) wrote in another form.
 *
 * That release did not number the writes that the database refuses one after the other. It refused at most 24 writes of
 * an operation. Today each of these faults says which write it is (`moment`), and whether later writes are not tried
 * (`isLastTried`).
 */
import type { Event } from "../model/run/event.ts";

const MOMENTS_MAX = 24;

export class FirstReleaseEvents {
  /** For each scenario, the number of the most recently refused write. */
  readonly #moments = new Map<string, number>();

  converted(event: Event): Event {
    if (event.type !== "fault" || event.fault !== "write-refused" || event.moment !== undefined) return event;
    const last = this.#moments.get(event.scenario) ?? 0;
    const moment = event.state === "injected" ? last + 1 : last;
    const isLastTried = moment === MOMENTS_MAX;
    // A fault that never fired came after the operation's last write, so the next one belongs to another operation.
    const isOver = event.state === "healed" && (event.struck === undefined || isLastTried);
    this.#moments.set(event.scenario, isOver ? 0 : moment);
    return { ...event, moment, isLastTried };
  }
}
