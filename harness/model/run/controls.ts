/**
 * The actions that faults use on a running service, such as killing a replica. An action is absent if Idemproof did not
 * start the component that it needs.
 */
import type { LinkName, ProcessorBehaviour } from "./fault.ts";
import type { StatementFault } from "./statement-fault.ts";
import type { Toxic } from "./toxic.ts";

export interface Controls {
  readonly pause?: (replica: number) => Promise<void>;
  readonly resume?: (replica: number) => Promise<void>;
  readonly kill?: (replica: number) => Promise<void>;
  /**
   * Kills the operation's command that runs with this replica's addresses. Resolves to false if no command was running.
   */
  readonly killCommand?: (replica: number) => Promise<boolean>;
  /** Asks a replica to end (SIGTERM), and kills it if that takes too long. Resolves when it has ended. */
  readonly stop?: (replica: number) => Promise<void>;
  /** Starts a replica with these additional environment variables. Resolves when it is ready. */
  readonly restart?: (replica: number, env?: Variables) => Promise<void>;
  /** The environment variables that start a replica as another version of the service (`start.redeploy`). */
  readonly redeployed?: Variables;
  /** Absent if libfaketime is not installed. */
  readonly skewedClock?: SkewedClock;
  /** Returns null if the link does not go through Toxiproxy. */
  readonly link?: (name: LinkName, replica: number) => FaultyLink | null;
  /**
   * Sets how the mock processor or a dependency handles the next calls of the operation with this marker. The returned
   * function heals the fault and reports whether such a call arrived.
   */
  readonly instruct?: (
    reference: string,
    behaviours: readonly ProcessorBehaviour[],
    call?: string,
    nth?: number,
  ) => Promise<() => Promise<Injection>>;
  readonly workers?: WorkerControls;
  readonly database?: DatabaseControls;
  /** Controls the service's SQLite file. Used only if the target has no `database`. */
  readonly sqlite?: SqliteControls;
  /** Controls the store of the idempotency keys, if that store is not PostgreSQL. */
  readonly store?: StoreControls;
  /**
   * Controls for a single database, by its name in the target file. `database` and `store` affect all databases at
   * once.
   */
  readonly alone?: Readonly<Record<string, Pick<Controls, "database" | "store">>>;
  /**
   * Injects the fault at the given statement (counted from 1) of the next request. The returned function heals the
   * fault and reports what it hit.
   */
  readonly atStatement?: (fault: StatementFault, statement: number) => () => Promise<Injection>;
}

/** Controls worker processes, which are identified by name. */
export interface WorkerControls {
  /** Kills the worker. Its supervisor then restarts it. */
  kill(name: string): Promise<void>;
  untilBack(name: string): Promise<void>;
  pause(name: string): Promise<void>;
  resume(name: string): Promise<void>;
}

export interface StoreControls {
  /** Resolves when the store is ready again. */
  restart(): Promise<void>;
  /** Removes every key that has an expiry. Missing for stores that evict nothing. */
  evict?(): Promise<Injection>;
  /**
   * Starts a store replica that receives no further writes. The returned function kills the primary, and the replica
   * takes over its address. Absent for stores that the environment cannot replicate.
   */
  fallBehind?(): Promise<Cure>;
}

/** Undoes an injected fault. */
export type Cure = () => Promise<void>;

/** Whether a fault fired. `place` says what it hit, such as "an insert into orders". */
export interface Injection {
  readonly hasFired: boolean;
  readonly place?: string;
  /** A sentence that explains why the fault cannot fire on this target. */
  readonly impossible?: string;
}

/** Environment variables. */
export type Variables = Readonly<Record<string, string>>;

export interface SkewedClock {
  /** The variables that move the clock of a replica. */
  readonly env: Variables;
  /** Checks the time in the replica's responses for the skew. Returns null if the responses contain no time. */
  isWrong(replica: number): Promise<boolean | null>;
}

export interface DatabaseControls {
  endSessions(): Promise<void>;
  /**
   * Crashes the server. The returned function resolves when it has recovered. Only for a server that the environment
   * started.
   */
  crash?(): Promise<Cure>;
  /** Prepares `failOnce`. Until the returned function is called, every write and commit checks whether it must fail. */
  readyToFail(error: DatabaseError, own?: OwnWrites): Promise<Cure>;
  /** Makes one write or commit fail. `moment` selects it, counted from 1 starting now. The default is the next one. */
  failOnce(moment?: number, own?: OwnWrites): Promise<() => Promise<Injection>>;
  /** Blocks every statement on the target's tables until the returned function is called. */
  lockTables(): Promise<() => Promise<Injection>>;
}

export interface SqliteControls extends Pick<DatabaseControls, "failOnce"> {
  /**
   * Prepares `failOnce` by observing what a request writes. It calls `send` twice, and each call must send one
   * fault-free request.
   */
  learnWrites(send: () => Promise<unknown>): Promise<void>;
  /** An alternative to `learnWrites`: makes `failOnce` refuse this write, if the SQLite file has its table. */
  chooseWrite(write: SqliteWrite, unlock?: Unlock): Promise<void>;
}

/** Restarts a service that has left its transaction open, and calls `meanwhile` while it is down. */
export type Unlock = (meanwhile: () => Promise<void>) => Promise<void>;

export interface SqliteWrite {
  readonly table: string;
  readonly verb: "insert" | "update" | "delete";
}

/** The tables that an operation's requests write. The names are in lower case and have no schema. */
export interface WrittenTables {
  /** Null if the requests call a database function, which may write to any table. */
  readonly all: readonly string[] | null;
  /** The tables that the requests write without a key, marker, or id. */
  readonly unnamed: readonly string[];
  /** The tables that background jobs write. */
  readonly ofJobs: readonly string[];
}

/** Distinguishes the writes of one request from those of background jobs, so that the fault hits the request. */
export interface OwnWrites extends WrittenTables {
  /**
   * Lower-case texts that identify the request. A row in any table that contains one of them belongs to the request.
   */
  readonly names: readonly string[];
  /** Restricts the fault to writes of this kind. Used in a load test, where requests overlap. */
  readonly kind?: WriteKind;
}

export interface WriteKind {
  readonly table: string;
  /** The columns that a matching update must change. Null for an insert. */
  readonly columns: readonly string[] | null;
  /** Matches the commit of a transaction with such a write, instead of the write itself. */
  readonly isCommit: boolean;
}

/** An error in the format of PostgreSQL. */
export interface DatabaseError {
  readonly sqlState: string;
  readonly message: string;
}

export interface FaultyLink {
  add(toxic: Toxic): Promise<Cure>;
  /** Closes all connections of the link and refuses new ones. */
  cut(): Promise<Cure>;
  /**
   * Whether any connection ever went through the link. A fault on a link that the target does not use has no effect.
   */
  hasCarried(): boolean;
}
