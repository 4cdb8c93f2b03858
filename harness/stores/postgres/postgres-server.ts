import type { Backend } from "../../environment/backend.ts";
import type { ClusterTemplate } from "../../environment/databases/cluster-template.ts";
import type { RunningServer, ServerOptions } from "../../environment/server.ts";

/** A PostgreSQL server, wherever it runs. Its URL is that of a database that only this run uses. */
export interface PostgresServer extends RunningServer {
  /**
   * True when the server's processes belong to this run and have the process ids that the server reports. Otherwise
   * such an id may be that of another process on this machine, or other people may use the server.
   */
  readonly mayBeKilled: boolean;
}

export interface PostgresOptions extends ServerOptions {
  /** Default: embedded. */
  readonly database?: Backend;
  /** Shared by the embedded servers of one run. */
  readonly template?: ClusterTemplate;
  /** A bench needs a database that keeps what it commits and that counts statements. */
  readonly isBench?: boolean;
}
