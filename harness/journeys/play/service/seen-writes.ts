/**
 * Records the writes that pass through Idemproof's database proxies. If a row changes without such a write, the service
 * has a connection that bypasses the proxies. Trials cannot pause or fail the statements of that connection.
 */

import { type Catalogue, linkedTables } from "../../../service/store-proxy/catalogue.ts";
import { type HeldSession, rowsIn } from "../../../service/store-proxy/held-session.ts";
import type { Statement } from "../../../service/store-proxy/statement.ts";
import { ANY_TABLE, tablesOf } from "../background/polls.ts";

type Session = Pick<HeldSession, "database" | "isInTransaction">;

export interface TableChange {
  readonly store: string;
  readonly table: string;
  /** A time at which the table was still unchanged, as a `performance.now()` value. */
  readonly since: number;
}

export class SeenWrites {
  /** For each store and table: the time of the latest statement of a transaction that has written to the table. */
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
   * Whether a write statement has named this table after the time `since`. It searches the writes to all stores,
   * because a connection to one database may also write to other databases on the same server.
   */
  names({ table, since }: TableChange): boolean {
    return [...this.#times.keys()].some((store) => this.#written(store, since).includes(table));
  }

  /**
   * Whether a write after `since` may have changed the table indirectly: through a trigger, through a cascade, or
   * through a name that is not among the known `tables`, such as a view.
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
  // Ignore a single update or delete that changed no row. Do not trust the row count of a batch or of a `with` query,
  // because it covers only one of their statements.
  const isIdle = /^(update|delete) [^;]*$/.test(text) && writes.length === 1 && rowsIn(result) === 0;
  return writes.length === 0 || isIdle ? [] : tablesOf(statement);
}
