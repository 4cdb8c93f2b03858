import type { Store } from "../store.ts";
import { tcpEndpoint } from "../tcp-endpoint.ts";
import { DATABASE, SERVICE_LOGIN } from "./included.ts";
import { syntax } from "./syntax.ts";

const PORT = 3306;

export const mysql: Store = {
  id: "mysql",
  title: "MySQL",
  schemes: ["mysql"],
  faults: { hasLink: true, store: ["restart"] },
  start: async (...args) => (await import("./mysql.ts")).startMysql(...args),
  compose: async () => (await import("./compose.ts")).mysqlService,
  endpointOf: (url) => tcpEndpoint(url, PORT),
  clientCommand({ hostname, port, username, pathname }) {
    // Use `root` on a server that Idemproof started, because it needs no password and the command contains none.
    const user = username === SERVICE_LOGIN.user && pathname === `/${DATABASE}` ? "root" : username;
    return ["mysql", "--host", hostname, "--port", port || String(PORT), "--user", user, pathname.slice(1)];
  },
  isInUse: async (...args) => (await import("./in-use.ts")).isInUse(...args),
  dialect: async () => (await import("./dialect.ts")).MysqlDialect,
  lockMonitor: async (...args) => (await import("./lock-monitor.ts")).openLockMonitor(...args),
  statements: async (...args) => (await import("./session-statements.ts")).sessionStatements(...args),
  changeLog: async (...args) => (await import("./change-log.ts")).openChangeLog(...args),
  async restorable(url, signal, logsWrites) {
    const databaseList = async () => (await import("./database-list.ts")).openDatabaseList(url, signal);
    const opened = await (await import("./restorable.ts")).openRestorable(url, signal, logsWrites);
    return Object.assign(opened, { databaseList });
  },
  sql: {
    syntax,
    query: async (...args) => (await import("./query.ts")).readMysql(...args),
    // Each server runs only its own executable comment: MySQL the first, and MariaDB the second.
    timeLimit: (ms) =>
      `set /*!50708 max_execution_time = ${ms}, */ /*M! max_statement_time = ${ms / 1000}, */ @idemproof = 1`,
  },
  costMeter: async (url) => (await import("./costs.ts")).MysqlCostMeter.open(url),
  sizeOf: async (...args) => (await import("./table-bytes.ts")).tableSize(...args),
  growth(url, records) {
    const table = records !== undefined && "sql" in records ? /\bfrom\s+`?(\w+)/i.exec(records.sql)?.[1] : undefined;
    if (table === undefined) return null;
    return { name: table, read: async () => (await import("./table-bytes.ts")).tableBytes(url, table) };
  },
};
