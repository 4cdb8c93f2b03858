/**
 * A recorded step in memory. It stays there until all requests are known, so that its values can be matched to them.
 */
import type { TracedStep } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";

export interface Heard<Step extends TracedStep = TracedStep> {
  step: Step;
  /** The step's values in plain text. They are never written to the history. */
  readonly values: string;
  /** When the step reached the store proxy, if it was held there. */
  readonly heldAt?: Micros;
}

/** Only this much of a step's values is kept. A request's key and marker appear near the start. */
export const VALUE_CHARACTERS_MAX = 16 * 1024;
/** The most steps to keep, so that a service that polls in a tight loop cannot fill the memory. */
const HEARD_MAX = 20_000;

export class HeardSteps {
  /** Returns false if no trace needs the next statement, which is then skipped. */
  isWanted = (): boolean => true;
  readonly all: Heard[] = [];
  /** The response bodies, by request id. */
  readonly bodies = new Map<string, string>();
  isCut = false;
  /** The number of statements and calls that are still waiting for a result. */
  open = 0;
  /** The `performance.now` time of the service's latest activity, excluding polls. */
  activeAt = performance.now();

  add(heard: Heard): void {
    if (this.all.length < HEARD_MAX) this.all.push(heard);
    else this.isCut = true;
  }
}
