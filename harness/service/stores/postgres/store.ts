import { addressOf, asksForTls, checksCertificate } from "../../network/address.ts";
import type { Store } from "../store.ts";
import { syntax } from "./syntax.ts";

export const postgres: Store = {
  id: "postgres",
  title: "PostgreSQL",
  schemes: ["postgres", "postgresql"],
  faults: { hasLink: true, database: ["endSessions", "readyToFail", "failOnce", "lockTables", "crash"] },
  start: async (...args) => (await import("./postgres.ts")).startPostgres(...args),
  compose: async () => (await import("./compose.ts")).postgresService,
  endpointOf: (url) => ({
    address: addressOf(url),
    isReadable: !asksForTls(url),
    checksCertificate: checksCertificate(url),
  }),
  clientCommand: ({ href }) => ["psql", href],
  isInUse: async (...args) => (await import("./in-use.ts")).isInUse(...args),
  dialect: async () => (await import("./dialect.ts")).PostgresDialect,
  lockMonitor: async (...args) => (await import("./lock-monitor.ts")).openLockMonitor(...args),
  statements: async (...args) => (await import("./session-statements.ts")).sessionStatements(...args),
  changeLog: async (...args) => (await import("./change-log.ts")).openChangeLog(...args),
  restorable: async (url, signal) => (await import("./restorable.ts")).openRestorable(url, signal),
  rowPolicies: async (...args) => (await import("./row-policies.ts")).readRowPolicies(...args),
  sql: {
    syntax,
    query: async (...args) => (await import("./query.ts")).readSql(...args),
  },
  isDurable: async (url) => (await import("./costs.ts")).isDurable(url),
  statementCounter: async (url) => (await import("./watched-costs.ts")).statementCounter(url),
  sizeOf: async (...args) => (await import("./watched-costs.ts")).tableSize(...args),
  costMeter: async (...args) => (await import("./costs.ts")).DatabaseCostMeter.open(...args),
};
