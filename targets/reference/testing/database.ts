/** A real PostgreSQL for the tests of one file, with all migrations of the service. */
import pg from "pg";
import { Reaper } from "../../../harness/service/process/reaper.ts";
import { startPostgres } from "../../../harness/service/stores/postgres/postgres.ts";
import { MIGRATIONS, migrate } from "../migrate.ts";

export class Database implements AsyncDisposable {
  readonly #reaper: Reaper;
  readonly url: string;
  /** For reading the tables in tests. The services have pools of their own. */
  readonly pool: pg.Pool;
  #databases = 0;

  private constructor(reaper: Reaper, url: string) {
    this.#reaper = reaper;
    this.url = url;
    this.pool = new pg.Pool({ connectionString: url, max: 4 });
  }

  static async start(): Promise<Database> {
    const reaper = new Reaper();
    try {
      const logs = await reaper.makeDirectory("reference-test-");
      const database = new Database(reaper, (await startPostgres(reaper, logs)).url);
      await migrate(database.pool, MIGRATIONS);
      return database;
    } catch (error) {
      await reaper[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Creates another database without tables, and returns its URL. */
  async empty(): Promise<string> {
    this.#databases += 1;
    const name = `empty_${this.#databases}`;
    await this.pool.query(`create database ${name}`);
    const url = new URL(this.url);
    url.pathname = `/${name}`;
    return url.href;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.pool.end();
    await this.#reaper[Symbol.asyncDispose]();
  }
}
