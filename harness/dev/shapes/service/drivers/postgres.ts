/** The PostgreSQL driver. PostgreSQL keeps the outcome of each transaction id, so the tally needs no table. */
import pg from "pg";
import type { Id, Query } from "../part.ts";
import { type Driver, POOL_SIZE } from "./driver.ts";

/**
 * This value changes with each restart. The postmaster survives a crashed session, but recovery resets the statistics.
 */
const STARTED = "concat(pg_postmaster_start_time(), pg_stat_get_bgwriter_stat_reset_time())";
const KINDS: Readonly<Record<string, "duplicate" | "deadlock">> = { "23505": "duplicate", "40P01": "deadlock" };

export function open(url: string): Driver {
  const pool = new pg.Pool({ connectionString: url, max: POOL_SIZE, idleTimeoutMillis: 0 });
  // Ignore connection errors. A lost connection also fails its next statement, and the service handles that.
  pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
  return {
    async connect() {
      const client = await pool.connect();
      const query: Query = async (sql, ...values) => {
        let position = 0;
        const { rows, rowCount } = await client.query(
          sql.replaceAll("?", () => `$${++position}`),
          [...values],
        );
        return { rows, changed: rowCount ?? 0, id: rows[0]?.id as Id };
      };
      return { query, release: (isBroken) => client.release(isBroken) };
    },
    begin: "begin",
    tallySchema: [],
    async receiptOf(query) {
      const { rows } = await query(`select pg_current_xact_id()::text || '@' || ${STARTED} as receipt`);
      return String(rows[0]?.["receipt"]);
    },
    async outcomeOf(query, receipt) {
      const [id = "", started] = receipt.split("@");
      const [row] = (await query(`select pg_xact_status(?::xid8) as status, ${STARTED} as started`, id)).rows;
      if (row?.["status"] === "in progress") return undefined;
      if (row?.["status"] === "aborted") return "aborted";
      // After a restart the outcome is unknown, because PostgreSQL may reuse the id of a transaction that never reached
      // the disk.
      return row?.["started"] === started ? "committed" : "unknown";
    },
    [Symbol.asyncDispose]: () => pool.end(),
    kindOf: (error) => KINDS[(error as { code?: string }).code ?? ""],
  };
}
