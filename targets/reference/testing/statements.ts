/** What requests cost a database: all statements, and all transactions that wrote something. */
import type { EventEmitter } from "node:events";
import type pg from "pg";

export interface Cost {
  /** The first word of each statement, as the server reports it afterwards. */
  readonly statements: readonly string[];
  /** Transactions that wrote something. They are counted for the whole database, so nothing else may use it. */
  readonly commits: number;
}

export class StatementCounter {
  readonly #pool: pg.Pool;
  readonly #observer: pg.Pool;
  #statements: string[] = [];

  /** `pool` must not have a connection yet. `observer`: another pool for the same database. */
  constructor(pool: pg.Pool, observer: pg.Pool) {
    this.#pool = pool;
    this.#observer = observer;
    this.#pool.on("connect", (client) => {
      // The types of `pg` do not declare `connection`.
      const { connection } = client as unknown as { readonly connection: EventEmitter };
      connection.on("commandComplete", ({ text }: { readonly text: string }) => {
        this.#statements.push(text.split(" ")[0] ?? "");
      });
    });
  }

  async costOf(work: () => Promise<unknown>): Promise<Cost> {
    const before = await this.#nextTransaction();
    this.#statements = [];
    await work();
    const commits = (await this.#nextTransaction()) - before;
    return { statements: this.#statements, commits };
  }

  /** A transaction gets a number when it writes for the first time. */
  async #nextTransaction(): Promise<number> {
    const { rows } = await this.#observer.query("select pg_snapshot_xmax(pg_current_snapshot())::text as next");
    return Number(rows[0].next);
  }
}
