/**
 * Measures the exact cost of one request in MySQL or MariaDB. As for PostgreSQL, requests are sent one at a time, and
 * the server's counters are read before and after each.
 */
import { messageOf } from "../../../core/fail.ts";
import { median } from "../../../core/median.ts";
import { type Calls, callsBetween, callsOfOne } from "../calls.ts";
import { type Costs, nothing } from "../request-costs.ts";
import { MysqlSession } from "./session.ts";

/** The status variables for the end of the redo log, in MariaDB and in MySQL. */
const LOG_END = ["Innodb_lsn_current", "Innodb_redo_log_current_lsn"];
const COUNTS = `show global status where variable_name like 'Com\\_%' or variable_name in ('${LOG_END.join("', '")}')`;
/** Commands that are not counted, because the target does not send them or sends them once per connection. */
const OTHER_COMMANDS = /^Com_(show_|stmt_|admin_)/;
/** Counts only transactions that wrote something, because only they must be flushed to disk. */
const COMMITS = "select count as commits from information_schema.innodb_metrics where name = 'trx_rw_commits'";

interface Counters {
  readonly calls: Calls;
  readonly logEnd: number;
}

export class MysqlCostMeter implements AsyncDisposable {
  readonly #session: MysqlSession;

  private constructor(session: MysqlSession) {
    this.#session = session;
  }

  /** Returns a meter, or the reason why this server cannot count costs. */
  static async open(url: string): Promise<{ readonly meter: MysqlCostMeter } | { readonly reason: string }> {
    const session = await MysqlSession.open(url);
    try {
      await session.query("set global innodb_monitor_enable = 'trx_rw_commits'");
      return { meter: new MysqlCostMeter(session) };
    } catch (error) {
      await session[Symbol.asyncDispose]();
      return { reason: `exact costs were not measured: MySQL does not count transactions (${messageOf(error)})` };
    }
  }

  /** Runs `request` `times` times, and returns what one of them costs. `before` and `after` are not counted. */
  async measure(times: number, request: () => Promise<void>, before = nothing, after = nothing): Promise<Costs> {
    const counts: { calls: Calls; commits: number; logBytes: number }[] = [];
    for (let count = 0; count < times; count += 1) {
      await before();
      // Read the commits first, because that query itself counts as a statement.
      const commits = await this.#commits();
      const start = await this.#counters();
      await request();
      const end = await this.#counters();
      counts.push({
        calls: callsBetween(start.calls, end.calls),
        commits: (await this.#commits()) - commits,
        logBytes: end.logEnd - start.logEnd,
      });
      await after();
    }
    return {
      statements: callsOfOne(counts.map(({ calls }) => calls)),
      commits: Math.min(...counts.map(({ commits }) => commits)),
      "wal-bytes": median(counts.map(({ logBytes }) => logBytes)),
    };
  }

  async #counters(): Promise<Counters> {
    const { rows } = await this.#session.query(COUNTS);
    const values = rows.map(({ Variable_name: name, Value: value }) => [String(name), Number(value)] as const);
    return {
      calls: Object.fromEntries(values.filter(([name]) => !LOG_END.includes(name) && !OTHER_COMMANDS.test(name))),
      logEnd: values.find(([name]) => LOG_END.includes(name))?.[1] ?? 0,
    };
  }

  async #commits(): Promise<number> {
    const { rows } = await this.#session.query(COMMITS);
    return Number(rows[0]?.["commits"] ?? 0);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#session[Symbol.asyncDispose]();
  }
}
