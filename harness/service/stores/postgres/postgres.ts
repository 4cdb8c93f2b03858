/** The run's PostgreSQL: a server of its own, one in a container, or a database on a server that already runs. */
import { EMBEDDED } from "../../backend.ts";
import type { Reaper } from "../../process/reaper.ts";
import { postgresInContainer } from "./container.ts";
import { databaseControls } from "./database-faults.ts";
import { embeddedPostgres } from "./embedded.ts";
import { postgresOnServer } from "./existing-server.ts";
import type { PostgresOptions, PostgresServer } from "./postgres-server.ts";

const SETTINGS = {
  /** Enough for 16 replicas with a pool each. */
  max_connections: 200,
  /** `fsync` protects only against a crash of the operating system, and the data does not outlive the run. */
  fsync: "off",
  /** Detect deadlocks sooner than the default of one second. */
  deadlock_timeout: "100ms",
  log_min_messages: "warning",
  log_line_prefix: "%m [%p] %a ",
};
/** The settings for benchmarks: every statement is counted, and commits are flushed to disk as in production. */
const BENCH_SETTINGS = {
  fsync: "on",
  deadlock_timeout: "1s",
  shared_preload_libraries: "pg_stat_statements",
  "pg_stat_statements.track": "top",
};

const OPTIONS: PostgresOptions = { secrets: [], signal: new AbortController().signal };

/** `logs` is the folder for the server's log. */
export async function startPostgres(reaper: Reaper, logs: string, options = OPTIONS): Promise<PostgresServer> {
  const server = await startServer(reaper, logs, options);
  return { ...server, controls: databaseControls(server) };
}

function startServer(reaper: Reaper, logs: string, options: PostgresOptions): Promise<PostgresServer> {
  const { database = EMBEDDED, isBench, showsChanges } = options;
  const settings = { ...SETTINGS, ...(isBench && BENCH_SETTINGS), ...(showsChanges && { wal_level: "logical" }) };
  switch (database.kind) {
    case "embedded":
      return embeddedPostgres(settings, reaper, logs, options);
    case "container":
      return postgresInContainer(settings, reaper, logs, options);
    case "url":
      return postgresOnServer(database.url, reaper, logs, options);
  }
}
