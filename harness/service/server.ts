/** The options and the result of starting a server for a target, such as a database. */
import type { SecureContext } from "node:tls";
import type { DatabaseControls, StoreControls } from "../model/run/controls.ts";
import type { Snapshots } from "./databases/snapshots.ts";

export interface ServerOptions {
  /** Secrets to redact from the log. A database logs the full text of a failed statement. */
  readonly secrets: readonly string[];
  /** Aborted when the run is to stop. */
  readonly signal: AbortSignal;
  /** If true, the database starts with a change stream, which shows the rows that each request wrote. */
  readonly showsChanges?: boolean;
  /**
   * True if the target file passes only the user name or only the password. The service then gets a login without a
   * password.
   */
  readonly hasHalfLogin?: boolean;
}

export interface RunningServer {
  readonly url: string;
  /** True if the user provided the server. The run owns only the database named in `url`. */
  readonly isShared?: boolean;
  /** Set for a server that accepts any password, because many applications refuse an empty one. */
  readonly password?: string;
  /** Set if the server accepts TLS with a certificate that Idemproof issued. */
  readonly tls?: ServerTls;
  /** Saves and restores the server's data. Absent if the data cannot be cloned. */
  readonly snapshots?: Snapshots;
  /** Says how the server ended, or null while it runs. Always null for a server that Idemproof did not start. */
  readonly ended: () => string | null;
  /** Database actions for faults, such as ending sessions. Absent if the server supports none. */
  readonly controls?: DatabaseControls;
  /** Server actions for faults, such as a restart. Set only if Idemproof started the server. */
  readonly store?: StoreControls;
}

export interface ServerTls {
  readonly authorityFile: string;
  /** Lets a proxy terminate TLS for the server, so that it can read the statements. */
  readonly context: () => SecureContext;
}
