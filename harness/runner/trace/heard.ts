/** A step as the recorder keeps it in memory, until it knows all requests whose names the step may have. */
import type { TracedStep } from "../../model/run/trace.ts";
import type { Micros } from "../../model/target/operation.ts";

export interface Heard<Step extends TracedStep = TracedStep> {
  step: Step;
  /** Its values in plain text. They never reach the history. */
  readonly values: string;
  /** When it reached the store proxy, if it was held there. */
  readonly heldAt?: Micros;
}

/** A request's names are near the start of its values. */
export const VALUE_CHARACTERS_MAX = 16 * 1024;
/** A service that polls in a tight loop must not fill the memory. */
const HEARD_MAX = 20_000;

export class HeardSteps {
  /** False: no trace will have the next statement, so it need not be described. */
  isWanted = (): boolean => true;
  readonly all: Heard[] = [];
  /** Of the responses, by the id of their request. */
  readonly bodies = new Map<string, string>();
  isCut = false;
  /** Steps without a result so far. */
  open = 0;
  /** When the last step that is not a poll began or ended, on the clock of `performance.now`. */
  activeAt = performance.now();

  add(heard: Heard): void {
    if (this.all.length < HEARD_MAX) this.all.push(heard);
    else this.isCut = true;
  }
}
