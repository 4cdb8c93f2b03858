/**
 * The attempts of a run, kept so that a million of them need less than 256 MiB of heap. How they are kept, and how
 * most of their lines are read without `JSON.parse`, is the business of this folder alone
 * (harness/DESIGN.md).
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
  /** Frees memory that only adding attempts needs. More attempts may follow all the same. */
  close(): void;
  /** Makes the objects that invariants read. They need far more memory than the attempts need here. */
  grouped(): GroupedAttempts;
}

export class AttemptStore {
  readonly #tables = new Map<string, AttemptTable>();
  readonly #open = new OpenAttempts();
  readonly #lines = new AttemptLines(this.#open);
  readonly #response = new ResponseBytes();
  #headers: readonly string[] | null = null;

  /** From now on responses keep only these headers, the ones that an invariant may read. */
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

  /** False: no attempt with this id is open. */
  completed(attemptId: string, outcome: Outcome, at: Micros): boolean {
    const open = this.#open.get(attemptId);
    if (open === undefined) return false;
    open.attempts.completed(open.row, outcome, at, this.#headers);
    this.#open.delete(attemptId);
    return true;
  }

  /**
   * Adds the attempt or the outcome of a line, if the line repeats an earlier one in all that matters. Returns the time
   * of the event. Null: nothing was added, and the line has to be parsed as JSON.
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
