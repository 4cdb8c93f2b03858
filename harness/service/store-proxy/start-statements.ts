/** Keeps the queries that a process sends before its first request, because they reveal jobs that run at startup. */

import type { Statement } from "./statement.ts";

/**
 * The most statements to keep. The newest are kept, because startup jobs run after the migrations, which can be long.
 */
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

  /** Stops collecting statements. Call this before the first request. */
  end(): void {
    this.#isOver = true;
  }

  get all(): readonly Statement[] {
    return [...this.#all.values()];
  }
}
