/**
 * Tracks the isolation level that a client requests. It cannot see a default that is set for the server, database, or
 * role.
 */
import type { SnapshotLevel } from "../../store-proxy/possible-faults.ts";
import { isEnd, type Statement } from "../../store-proxy/statement.ts";

const LEVEL = /isolation(?: level|\W+(?:to\W+)?)\s*(serializable|repeatable\W+read|read\W+(?:un)?committed)/i;
const OF_SESSION = /default_transaction_isolation|session characteristics/i;

export class Isolation {
  #ofSession = "";
  #ofTransaction: string | null = null;

  /** `parameters` is the text of the startup message. */
  login(parameters: string): void {
    this.#ofSession = levelIn(parameters) ?? "";
  }

  /** Call this method for every statement, in order. `sql` is the statement's text with its values. */
  levelOf(statement: Statement, sql: string): SnapshotLevel | undefined {
    const asked = /^(begin|start|set)\b/.test(statement.text) ? levelIn(sql) : null;
    if (asked !== null && OF_SESSION.test(sql)) this.#ofSession = asked;
    else this.#ofTransaction = asked ?? this.#ofTransaction;
    const level = this.#ofTransaction ?? this.#ofSession;
    if (isEnd(statement)) this.#ofTransaction = null;
    return level === "serializable" || level === "repeatable read" ? level : undefined;
  }
}

function levelIn(sql: string): string | null {
  return LEVEL.exec(sql)?.[1]?.toLowerCase().replace(/\W+/, " ") ?? null;
}
