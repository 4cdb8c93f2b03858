/**
 * A fast path that adds attempts and outcomes without parsing their lines. Most history lines repeat an earlier request
 * or outcome, so comparing bytes identifies the event. Any other line, such as a handwritten one, falls back to
 * `JSON.parse`.
 */
import type { Micros } from "../../model/target/operation.ts";
import type { Line } from "../lines.ts";
import { NUMBER_LIMIT } from "./attempt-id.ts";
import type { AttemptTable } from "./attempt-table.ts";
import { isPlain, LineCursor } from "./line-cursor.ts";
import { addOpen, type OpenAttempts, type Place } from "./open-attempts.ts";

const INVOKED = Buffer.from('{"type":"invoked","at":');
const ATTEMPT = Buffer.from(',"attempt":{"id":"');
const COMPLETED = Buffer.from('{"type":"completed","at":');
const ATTEMPT_ID = Buffer.from(',"attemptId":"');
const OUTCOME = Buffer.from('","outcome":');
const HASH_SIGN = 0x23;

/** Precomputed data for matching the history lines of one scenario's attempts. */
interface ExpectedScenario {
  readonly scenario: string;
  readonly attempts: AttemptTable;
  readonly open: Map<number, Place>;
  /** The beginning of each attempt's id: `client-network#`. */
  readonly idBegin: Buffer;
  /** The number of bytes from the end of an attempt's id to the operation's name. */
  readonly operationOffset: number;
}

export class AttemptLines {
  readonly #open: OpenAttempts;
  readonly #cursor = new LineCursor();
  readonly #expected = new Map<string, ExpectedScenario>();
  /** Caches the previous line's scenario, because the next line usually has the same one. */
  #last: ExpectedScenario | null = null;

  constructor(open: OpenAttempts) {
    this.#open = open;
  }

  /** Registers a scenario, so that its lines can take the fast path. */
  expect(scenario: string, attempts: AttemptTable): void {
    if (!isPlain(scenario)) return;
    this.#expected.set(scenario, {
      scenario,
      attempts,
      open: this.#open.numberedIn(scenario),
      idBegin: Buffer.from(`${scenario}#`),
      operationOffset: `","scenario":"${scenario}","operation":"`.length,
    });
  }

  /**
   * Returns the time of the added event, or null if nothing was added. `headers` names the response headers to keep.
   */
  add(line: Line, headers: readonly string[]): Micros | null {
    const cursor = this.#cursor;
    cursor.place(line);
    if (cursor.skip(COMPLETED)) return this.#addCompleted(cursor, headers);
    return cursor.skip(INVOKED) ? this.#addInvoked(cursor) : null;
  }

  #addInvoked(cursor: LineCursor): Micros | null {
    const at = cursor.integer();
    const expected = at >= 0 && cursor.skip(ATTEMPT) ? this.#skipScenarioOfId(cursor) : null;
    if (expected === null) return null;
    const number = cursor.integer();
    if (number < 0 || number >= NUMBER_LIMIT) return null;
    const { scenario, attempts, open, operationOffset } = expected;
    const row = attempts.invokedOnLine(cursor, { scenario, number }, cursor.at + operationOffset, at);
    if (row < 0) return null;
    addOpen(open, number, { attempts, row });
    return at;
  }

  #addCompleted(cursor: LineCursor, headers: readonly string[]): Micros | null {
    const at = cursor.integer();
    const expected = at >= 0 && cursor.skip(ATTEMPT_ID) ? this.#skipScenarioOfId(cursor) : null;
    if (expected === null) return null;
    const number = cursor.integer();
    const place = number >= 0 && cursor.skip(OUTCOME) ? expected.open.get(number) : undefined;
    if (place === undefined || !place.attempts.completedOnLine(place.row, cursor, at, headers)) return null;
    expected.open.delete(number);
    return at;
  }

  /**
   * Skips the prefix of an attempt's id, such as `client-network#`. Returns null if `expect` has not registered that
   * scenario.
   */
  #skipScenarioOfId(cursor: LineCursor): ExpectedScenario | null {
    if (this.#last !== null && cursor.skip(this.#last.idBegin)) return this.#last;
    const { bytes, at } = cursor;
    if (!cursor.toQuote()) return null;
    let end = cursor.at;
    while (end >= at && bytes[end] !== HASH_SIGN) end -= 1;
    const expected = end < at ? undefined : this.#expected.get(bytes.toString("latin1", at, end));
    if (expected === undefined) return null;
    cursor.at = end + 1;
    this.#last = expected;
    return expected;
  }
}
