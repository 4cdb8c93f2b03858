/**
 * Records the writes that pass through the store proxies. If a row changes without such a write, a connection bypasses
 * the proxies, and no trial can pause or fail its statements.
 */

import { type Catalogue, linkedTables } from "../../../store-proxy/catalogue.ts";
import { type HeldSession, rowsIn } from "../../../store-proxy/held-session.ts";
import type { Statement } from "../../../store-proxy/statement.ts";
import { ANY_TABLE, tablesOf } from "../background/polls.ts";

type Session = Pick<HeldSession, "database" | "isInTransaction">;

export interface TableChange {
  readonly store: string;
  readonly table: string;
  /** A time at which the table was still unchanged, as a `performance.now()` value. */
  readonly since: number;
}

export class SeenWrites {
  /** For each store and table: when the latest transaction that wrote it was last active. */
  readonly #times = new Map<string, Map<string, number>>();
  readonly #uncommitted = new WeakMap<Session, ReadonlySet<string>>();

  /** Records the tables that a statement writes. Call it for each statement that has ended. */
  note(session: Session, statement: Statement, result = "", at = performance.now()): void {
    const tables = new Set([...(this.#uncommitted.get(session) ?? []), ...tablesWrittenBy(statement, result)]);
    const times = this.#times.get(session.database) ?? new Map<string, number>();
    for (const table of tables) times.set(table, at);
    this.#times.set(session.database, times);
    if (session.isInTransaction) this.#uncommitted.set(session, tables);
    else this.#uncommitted.delete(session);
  }

  /**
   * Whether a write has named the table, in any store, because one connection may reach several stores of its server.
   */
  names({ table, since }: TableChange): boolean {
    return [...this.#times.keys()].some((store) => this.#written(store, since).includes(table));
  }

  /**
   * Whether a statement may have reached the table through a trigger, a cascade, or a name that is not among `tables`.
   */
  mayReach({ store, table, since }: TableChange, catalogue: Catalogue, tables: readonly string[]): boolean {
    const reached = linkedTables(catalogue, "writes", this.#written(store, since));
    return reached.has(table) || [...reached].some((one) => one === ANY_TABLE || !tables.includes(one));
  }

  #written(store: string, since: number): readonly string[] {
    return [...(this.#times.get(store) ?? [])].flatMap(([table, at]) => (at >= since ? table : []));
  }
}

function tablesWrittenBy(statement: Statement, result: string): readonly string[] {
  const { text, writes, touchesAll, namesKeys } = statement;
  if (touchesAll || namesKeys) return [ANY_TABLE];
  // Ignore a single update or delete that changed no row. The row count of a batch or a `with` covers only one part.
  const isIdle = /^(update|delete) [^;]*$/.test(text) && writes.length === 1 && rowsIn(result) === 0;
  return writes.length === 0 || isIdle ? [] : tablesOf(statement);
}
