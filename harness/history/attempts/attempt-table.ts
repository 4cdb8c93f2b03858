/**
 * Stores the attempts of one scenario in numeric columns. Each distinct request (kind) and outcome is stored once, and
 * rows refer to them by index.
 */
import type { Recorded } from "../../model/run/history.ts";
import type { Attempt, Micros, Outcome } from "../../model/target/operation.ts";
import { NUMBER_LIMIT, numberedId } from "./attempt-id.ts";
import type { AttemptKind } from "./attempt-kind.ts";
import { AttemptKinds } from "./attempt-kinds.ts";
import { AttemptRow, type Times } from "./attempt-row.ts";
import { type GroupedAttempts, grouped } from "./grouping.ts";
import { Outcomes } from "./outcomes.ts";

const ROWS_AT_FIRST = 8;
/** The `#turn` value of an attempt that never completed. */
const NEVER = 0xffffffff;
/** The `#kind` value of a row that was dropped because another attempt has the same id. */
const DROPPED = 0xffffffff;
/** The `#number` value of an id that has another form and is stored in `#otherIds`. */
const OTHER_ID = NUMBER_LIMIT;

const OPEN: Outcome = { kind: "indeterminate", reason: "open" };

export class AttemptTable {
  #rows = 0;
  #completed = 0;
  #dropped = 0;
  readonly #times: Times = {
    invokedAt: new Float64Array(ROWS_AT_FIRST),
    completedAt: new Float64Array(ROWS_AT_FIRST).fill(Infinity),
  };
  /** The order in which attempts completed, from 0. */
  #turn = new Uint32Array(ROWS_AT_FIRST);
  #kind = new Uint32Array(ROWS_AT_FIRST);
  #outcome = new Uint32Array(ROWS_AT_FIRST);
  #replica = new Uint32Array(ROWS_AT_FIRST);
  #number = new Uint32Array(ROWS_AT_FIRST);
  readonly #otherIds = new Map<number, string>();
  readonly #kinds = new AttemptKinds();
  readonly #outcomes = new Outcomes();

  get size(): number {
    return this.#rows - this.#dropped;
  }

  /** Adds an attempt that has started, and returns its row index. */
  invoked(attempt: Attempt, at: Micros): number {
    const kind = this.#kinds.indexOf(attempt);
    const numbered = attempt.id.startsWith(attempt.scenario) ? numberedId(attempt.id) : null;
    if (numbered?.scenario === attempt.scenario) return this.#add(kind, numbered.number, attempt.replica, at);
    const row = this.#add(kind, OTHER_ID, attempt.replica, at);
    this.#otherIds.set(row, attempt.id);
    return row;
  }

  /** `headers` names the response headers to keep. Null keeps all. */
  completed(row: number, outcome: Outcome, at: Micros, headers: readonly string[] | null): void {
    this.#outcome[row] = this.#outcomes.indexOf(outcome, headers);
    this.#times.completedAt[row] = at;
    this.#turn[row] = this.#completed;
    this.#completed += 1;
  }

  /** Removes an attempt that never completed. */
  drop(row: number): void {
    this.#kind[row] = DROPPED;
    this.#dropped += 1;
  }

  /** Frees the deduplication indexes. Kinds and outcomes that are added later are stored again. */
  close(): void {
    this.#kinds.close();
    this.#outcomes.close();
  }

  /** Returns the attempts in order of invocation. Ties are ordered by completion. */
  grouped(): GroupedAttempts {
    const kinds = this.#kinds.all();
    const outcomes = this.#outcomes.all();
    const order = this.#order();
    const attempts = order.map((row) => this.#recorded(row, kinds, outcomes));
    return grouped(
      attempts,
      order.map((row) => this.#kind[row] ?? 0),
    );
  }

  #add(kind: number, number: number, replica: number, at: Micros): number {
    const row = this.#rows;
    if (row === this.#turn.length) this.#grow();
    this.#kind[row] = kind;
    this.#number[row] = number;
    this.#replica[row] = replica;
    this.#times.invokedAt[row] = at;
    this.#turn[row] = NEVER;
    this.#rows += 1;
    return row;
  }

  #recorded(row: number, kinds: readonly AttemptKind[], outcomes: readonly Outcome[]): Recorded {
    const kind = kinds[this.#kind[row] ?? 0] as AttemptKind;
    const id = this.#otherIds.get(row) ?? this.#number[row] ?? 0;
    const isOpen = this.#turn[row] === NEVER;
    const outcome = isOpen ? OPEN : (outcomes[this.#outcome[row] ?? 0] ?? OPEN);
    return new AttemptRow(kind, id, this.#replica[row] ?? 0, outcome, this.#times, row);
  }

  #order(): readonly number[] {
    const [{ invokedAt }, turn] = [this.#times, this.#turn];
    const order: number[] = [];
    for (let row = 0; row < this.#rows; row += 1) if (this.#kind[row] !== DROPPED) order.push(row);
    return order.sort(
      (one, other) =>
        (invokedAt[one] ?? 0) - (invokedAt[other] ?? 0) || (turn[one] ?? 0) - (turn[other] ?? 0) || one - other,
    );
  }

  #grow(): void {
    const length = 2 * this.#rows;
    this.#times.invokedAt = grown(this.#times.invokedAt, new Float64Array(length));
    this.#times.completedAt = grown(this.#times.completedAt, new Float64Array(length).fill(Infinity));
    this.#turn = grown(this.#turn, new Uint32Array(length));
    this.#kind = grown(this.#kind, new Uint32Array(length));
    this.#replica = grown(this.#replica, new Uint32Array(length));
    this.#number = grown(this.#number, new Uint32Array(length));
    this.#outcome = grown(this.#outcome, new Uint32Array(length));
  }
}

function grown<Column extends Float64Array | Uint32Array>(column: Column, longer: Column): Column {
  longer.set(column);
  return longer;
}
