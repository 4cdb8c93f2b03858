/** Keeps the queries that a process sends before its first request, because a job that runs at the start is among them. */

import type { Statement } from "./statement.ts";

/** A long migration sends more. The jobs come after it, so the oldest give way. */
const STATEMENTS_MAX = 2_000;
const QUERY = /^[( ]*(select|with|insert|update|delete|merge)\b/;

export class StartStatements {
  readonly #all = new Map<string, Statement>();
  #isOver = false;

  note(statement: Statement): void {
    if (this.#isOver || statement.namesKeys || !QUERY.test(statement.text)) return;
    this.#all.set(statement.text, statement);
    const [oldest = ""] = this.#all.keys();
    if (this.#all.size > STATEMENTS_MAX) this.#all.delete(oldest);
  }

  /** Call this before the first request. */
  end(): void {
    this.#isOver = true;
  }

  get all(): readonly Statement[] {
    return [...this.#all.values()];
  }
}
