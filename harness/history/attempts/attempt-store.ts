/**
 * Stores the attempts of a run so compactly that a million need less than 256 MiB of heap. The storage format is
 * private to this folder.
 */
import { remembered } from "../../core/remembered.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import { AttemptTable } from "./attempt-table.ts";
import type { GroupedAttempts } from "./grouping.ts";

/** The attempts of one scenario. */
export interface ScenarioAttempts {
  readonly size: number;
  /** Frees the deduplication indexes. Attempts can still be added afterwards. */
  close(): void;
  /** Builds the objects that invariants read. They need far more memory than the stored form. */
  grouped(): GroupedAttempts;
}

export class AttemptStore {
  readonly #tables = new Map<string, AttemptTable>();
  /** The attempts that were invoked and have no outcome yet, by id. */
  readonly #open = new Map<string, { readonly attempts: AttemptTable; readonly row: number }>();
  #headers: readonly string[] | null = null;

  /** Sets the response headers to store from now on. Pass those that an invariant may read. */
  keepHeaders(names: readonly string[]): void {
    this.#headers = names;
  }

  of(scenario: string): ScenarioAttempts {
    return this.#table(scenario);
  }

  invoked(attempt: Attempt, at: Micros): void {
    const attempts = this.#table(attempt.scenario);
    const row = attempts.invoked(attempt, at);
    // Drop an open attempt with the same id, because no outcome could be matched to it any more.
    const before = this.#open.get(attempt.id);
    before?.attempts.drop(before.row);
    this.#open.set(attempt.id, { attempts, row });
  }

  /** Returns false if no attempt with this id is open. */
  completed(attemptId: string, outcome: Outcome, at: Micros): boolean {
    const open = this.#open.get(attemptId);
    if (open === undefined) return false;
    open.attempts.completed(open.row, outcome, at, this.#headers);
    this.#open.delete(attemptId);
    return true;
  }

  #table(scenario: string): AttemptTable {
    return remembered(this.#tables, scenario, () => new AttemptTable());
  }
}
