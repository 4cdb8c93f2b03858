/**
 * Notes the writes that pass the store proxies. A row that changes without such a write shows a connection that goes
 * around them, so that no trial can hold or fail its statements.
 */

import { type Catalogue, linkedTables } from "../../../store-proxy/catalogue.ts";
import { type HeldSession, rowsIn } from "../../../store-proxy/held-session.ts";
import type { Statement } from "../../../store-proxy/statement.ts";
import { ANY_TABLE, tablesOf } from "../background/polls.ts";

type Session = Pick<HeldSession, "database" | "isInTransaction">;

export interface TableChange {
  readonly store: string;
  readonly table: string;
  /** The table was still unchanged at this time, by `performance.now()`. */
  readonly since: number;
}

export class SeenWrites {
  /** For each store and table: when the latest transaction that wrote it was last active. */
  readonly #times = new Map<string, Map<string, number>>();
  readonly #uncommitted = new WeakMap<Session, ReadonlySet<string>>();

  /** Call this with each statement that has ended. */
  note(session: Session, statement: Statement, result = "", at = performance.now()): void {
    const tables = new Set([...(this.#uncommitted.get(session) ?? []), ...tablesWrittenBy(statement, result)]);
    const times = this.#times.get(session.database) ?? new Map<string, number>();
    for (const table of tables) times.set(table, at);
    this.#times.set(session.database, times);
    if (session.isInTransaction) this.#uncommitted.set(session, tables);
    else this.#uncommitted.delete(session);
  }

  /** Whether a statement has named the table. One connection may reach several stores of its server. */
  names({ table, since }: TableChange): boolean {
    return [...this.#times.keys()].some((store) => this.#written(store, since).includes(table));
  }

  /** Whether a statement may have reached the table through a trigger, a cascade, or a name that is not among `tables`. */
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
  // The result of a batch or a `with` says nothing about its other parts.
  const isIdle = /^(update|delete) [^;]*$/.test(text) && writes.length === 1 && rowsIn(result) === 0;
  return writes.length === 0 || isIdle ? [] : tablesOf(statement);
}
