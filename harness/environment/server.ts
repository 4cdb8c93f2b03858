/** The options and the result of starting a server for a target, such as a database. */
import type { SecureContext } from "node:tls";
import type { DatabaseControls, StoreControls } from "../model/run/controls.ts";
import type { Snapshots } from "./databases/snapshots.ts";

export interface ServerOptions {
  /** Texts that must not get into the log: a database logs the whole of a statement that failed. */
  readonly secrets: readonly string[];
  /** Aborted when the run is to stop. */
  readonly signal: AbortSignal;
  /** The server has a change stream, which shows the rows that a request wrote. */
  readonly showsChanges?: boolean;
  /** The target takes the user without the password, or the reverse. So it gets a login that needs no password. */
  readonly hasHalfLogin?: boolean;
}

export interface RunningServer {
  readonly url: string;
  /** The server is the user's. The run owns only the database of the URL. */
  readonly isShared?: boolean;
  /** Set for a server that accepts any password, because many applications refuse an empty one. */
  readonly password?: string;
  /** For a server that accepts TLS with a certificate of ours. */
  readonly tls?: ServerTls;
  /** Left out where the data cannot be cloned. */
  readonly snapshots?: Snapshots;
  /** Says how the server ended, or null while it runs. Always null for a server that Idemproof did not start. */
  readonly ended: () => string | null;
  /** What faults can do to a database. Left out where they can do nothing. */
  readonly controls?: DatabaseControls;
  /** Only for a server that Idemproof started. */
  readonly store?: StoreControls;
}

export interface ServerTls {
  readonly authorityFile: string;
  /** Lets a proxy terminate TLS for the server, so that it can read the statements. */
  readonly context: () => SecureContext;
}
