/** The tables and functions that each database user has named in its statements. */

import { type Statement, touched } from "./statement.ts";

export class UsedNames {
  readonly #names = new Map<string, Set<string>>();

  note(store: string, user: string, statement: Statement): void {
    const key = `${store} ${user}`;
    const names = this.#names.get(key) ?? new Set();
    for (const name of [...touched(statement), ...(statement.calls ?? [])]) names.add(name);
    this.#names.set(key, names);
  }

  /** Returns the names since the last call, without schemas. */
  take(store: string, user: string): readonly string[] {
    const names = this.#names.get(`${store} ${user}`) ?? [];
    this.#names.delete(`${store} ${user}`);
    return [...names];
  }
}
