/** Lists the statements and calls of one run of a request. Trials place their breakpoints at these steps. */
import type { ObservedStep } from "../../plans/route-plans.ts";
import type { Process } from "../background/job-pace.ts";
import type { Flight } from "./open-work.ts";

/** The suffix for the name of a Redis command with which a worker maintains its job queue. */
export const OF_QUEUE = " of the queue";

export class StepLog {
  readonly steps: ObservedStep[] = [];
  /** The tables that the last poll of each process has changed when it found work. */
  readonly #claims = new Map<Process, readonly string[]>();

  /** `isLate`: the step belongs to background work, and not to the handler of a request. */
  add({ statement, outline, process }: Flight, point: ObservedStep, isLate: boolean): void {
    if (statement === undefined) {
      if (point.commits) this.#claims.set(process, point.commits);
      return;
    }
    const claimed = this.#claims.get(process);
    // Offer no breakpoint before the job's own work:
    // Celery and RQ can lose a job right after the pop, which no service can prevent.
    if (statement.name.endsWith(OF_QUEUE) && !this.steps.some(({ at }) => at.isLate)) return;
    const { kind, place } = point.at;
    const alike = this.steps.filter(
      ({ at }) => at.kind === kind && at.place === place && Boolean(at.isLate) === isLate,
    );
    this.steps.push({
      ...point,
      atMs: Date.now(),
      ...(isLate && claimed && { claimed }),
      at: { ...point.at, statement, ...(outline && { outline }), nth: alike.length + 1, ...(isLate && { isLate }) },
    });
  }
}
