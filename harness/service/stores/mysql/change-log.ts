/** The changes of a MySQL or MariaDB database during a run: from its binary log, or else by comparing its tables. */

import { messageOf } from "../../../core/fail.ts";
import type { ChangeLog } from "../changes/change-log.ts";
import { ComparedLog, type TableRows } from "../compared-log.ts";
import type { ChangeLogOptions } from "../store.ts";
import { BinaryLog } from "./binary-log.ts";
import { LastingSession } from "./lasting-session.ts";
import { quoted } from "./restored-schema.ts";
import { rewriteAt } from "./rewrite.ts";
import type { MysqlSession } from "./session.ts";
import { storedTables, valuesOf } from "./table-shapes.ts";

/** The server settings that the binary log needs. The last two exist only in MySQL. */
const NEEDED: Readonly<Record<string, string>> = {
  log_bin: "ON",
  binlog_format: "ROW",
  binlog_row_image: "FULL",
  binlog_transaction_compression: "OFF",
  binlog_row_value_options: "",
};
const SETTINGS = `show global variables where variable_name in ('version', '${Object.keys(NEEDED).join("', '")}')`;

/** Opens the change log, or returns the reason why this user can read neither the binary log nor the tables. */
export async function openChangeLog(
  url: string,
  { signal, isOwnDatabase }: ChangeLogOptions,
): Promise<ChangeLog | string> {
  const session = new LastingSession(url, signal);
  try {
    const database = await session.use(databaseOf);
    const log = await openBinaryLog(url, database, session, signal).catch((error: unknown) =>
      ComparedLog.open({
        reason: `MySQL gave no binary log (${messageOf(error)})`,
        read: (limit, skipped) => session.use((one) => allRows(one, limit, skipped)),
        digest: ({ name }) =>
          session.use(async (one) => JSON.stringify((await one.query(`checksum table ${quoted(name)}`)).rows)),
        [Symbol.asyncDispose]: () => session[Symbol.asyncDispose](),
      }),
    );
    return isOwnDatabase ? Object.assign(log, { rewrite: rewriteAt(url, signal) }) : log;
  } catch (error) {
    await session[Symbol.asyncDispose]();
    signal.throwIfAborted();
    return `MySQL could not be read (${messageOf(error)})`;
  }
}

async function databaseOf(session: MysqlSession): Promise<string> {
  const name = (await session.query("select database() as name")).rows[0]?.["name"];
  if (typeof name !== "string") throw new Error("its URL names no database");
  return name;
}

async function openBinaryLog(
  url: string,
  database: string,
  session: LastingSession,
  signal: AbortSignal,
): Promise<ChangeLog> {
  const log = new BinaryLog(session, await session.use((one) => checkedEndQuery(one, database)), signal);
  try {
    await log.start(url, database);
    return log;
  } catch (error) {
    await log[Symbol.asyncDispose]();
    throw error;
  }
}

/**
 * Returns the SQL that reads the binary log's end position. Throws if the server's settings would leave this database's
 * rows out of the log.
 */
async function checkedEndQuery(session: MysqlSession, database: string): Promise<string> {
  const { rows } = await session.query(SETTINGS);
  const settings = new Map(rows.map((row) => [String(row["Variable_name"]), String(row["Value"])]));
  for (const [name, needed] of Object.entries(NEEDED)) {
    if ((settings.get(name) ?? needed) !== needed) throw new Error(`it needs ${name} = ${needed || "''"}`);
  }
  const query = /mariadb|^(5|8\.[01])\./i.test(settings.get("version") ?? "")
    ? "show master status"
    : "show binary log status";
  const [end] = (await session.query(query)).rows;
  const [only = "", ignored = ""] = ["Binlog_Do_DB", "Binlog_Ignore_DB"].map((name) => String(end?.[name] ?? ""));
  const isLogged = only === "" ? !ignored.split(",").includes(database) : only.split(",").includes(database);
  if (!isLogged) throw new Error("binlog_do_db or binlog_ignore_db leaves out this database");
  return query;
}

async function allRows(session: MysqlSession, limit: number, skipped: readonly string[]): Promise<TableRows[]> {
  const tables = await storedTables(session);
  await session.query("set session transaction isolation level repeatable read");
  await session.query("start transaction with consistent snapshot, read only");
  const found: TableRows[] = [];
  for (const [name, table] of tables) {
    if (skipped.includes(name)) continue;
    // List the columns explicitly, because `select *` omits an invisible primary key.
    const columns = [...table.types.keys()].map(quoted).join(", ");
    const { rows } = await session.query(`select ${columns} from ${quoted(name)} limit ${limit}`);
    found.push({ shape: table.shape, rows: rows.map((row) => valuesOf(row, table)) });
  }
  await session.query("commit");
  return found;
}
