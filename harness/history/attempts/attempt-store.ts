/**
 * Stores the attempts of a run so compactly that a million need less than 256 MiB of heap. The storage format and the
 * fast path that avoids `JSON.parse` are private to this folder (harness/DESIGN.md).
 */
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import type { Line } from "../lines.ts";
import { AttemptLines } from "./attempt-lines.ts";
import { AttemptTable } from "./attempt-table.ts";
import type { GroupedAttempts } from "./grouping.ts";
import { OpenAttempts } from "./open-attempts.ts";
import { ResponseBytes } from "./response-bytes.ts";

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
  readonly #open = new OpenAttempts();
  readonly #lines = new AttemptLines(this.#open);
  readonly #response = new ResponseBytes();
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
    this.#open.add(attempt.id, { attempts, row: attempts.invoked(attempt, at) });
  }

  /** Returns false if no attempt with this id is open. */
  completed(attemptId: string, outcome: Outcome, at: Micros): boolean {
    const open = this.#open.get(attemptId);
    if (open === undefined) return false;
    open.attempts.completed(open.row, outcome, at, this.#headers);
    this.#open.delete(attemptId);
    return true;
  }

  /**
   * Tries to add a line's attempt or outcome without parsing the line. Returns the time of the event, or null if the
   * caller must parse the line as JSON.
   */
  addLine(line: Line): Micros | null {
    return this.#headers === null ? null : this.#lines.add(line, this.#headers);
  }

  #table(scenario: string): AttemptTable {
    const known = this.#tables.get(scenario);
    if (known !== undefined) return known;
    const table = new AttemptTable(this.#response);
    this.#tables.set(scenario, table);
    this.#lines.expect(scenario, table);
    return table;
  }
}
