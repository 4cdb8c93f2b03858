import type { Backend } from "../../backend.ts";
import type { ClusterTemplate } from "../../databases/cluster-template.ts";
import type { RunningServer, ServerOptions } from "../../server.ts";

/** A PostgreSQL server, wherever it runs. Its URL is that of a database that only this run uses. */
export interface PostgresServer extends RunningServer {
  /**
   * True if faults may kill the process ids that the server reports. Otherwise an id may belong to an unrelated local
   * process, or other people may use the server.
   */
  readonly mayBeKilled: boolean;
}

export interface PostgresOptions extends ServerOptions {
  /** Where the server comes from. Default: embedded. */
  readonly database?: Backend;
  /** The cached result of `initdb`, shared by a run's embedded servers. */
  readonly template?: ClusterTemplate;
  /** Set for a benchmark. The server then commits durably and counts statements. */
  readonly isBench?: boolean;
}
