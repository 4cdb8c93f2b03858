/** The attempts that were invoked and have no outcome yet, by id. */
import { numberedId } from "./attempt-id.ts";
import type { AttemptTable } from "./attempt-table.ts";

/** The table and row that store an attempt. */
export interface Place {
  readonly attempts: AttemptTable;
  readonly row: number;
}

export class OpenAttempts {
  /** The attempts with an id such as `client-network#12`, by scenario and then by number. */
  readonly #numbered = new Map<string, Map<number, Place>>();
  /** The attempts whose id does not have the format `scenario#number`. */
  readonly #others = new Map<string, Place>();

  /** Returns the scenario's open attempts, by the number in their id. */
  numberedIn(scenario: string): Map<number, Place> {
    const known = this.#numbered.get(scenario) ?? new Map<number, Place>();
    this.#numbered.set(scenario, known);
    return known;
  }

  add(id: string, place: Place): void {
    const numbered = numberedId(id);
    if (numbered === null) addOpen(this.#others, id, place);
    else addOpen(this.numberedIn(numbered.scenario), numbered.number, place);
  }

  get(id: string): Place | undefined {
    const numbered = numberedId(id);
    return numbered === null ? this.#others.get(id) : this.numberedIn(numbered.scenario).get(numbered.number);
  }

  delete(id: string): void {
    const numbered = numberedId(id);
    if (numbered === null) this.#others.delete(id);
    else this.numberedIn(numbered.scenario).delete(numbered.number);
  }
}

/**
 * Registers an open attempt. Drops an earlier one with the same id, because no outcome could be matched to it any more.
 */
export function addOpen<Id>(open: Map<Id, Place>, id: Id, place: Place): void {
  const before = open.get(id);
  if (before !== undefined) before.attempts.drop(before.row);
  open.set(id, place);
}
