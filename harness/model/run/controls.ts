/**
 * What the environment can do to a running target. A control is missing if the environment did not start the part that
 * it needs.
 */
import type { LinkName, ProcessorBehaviour } from "./fault.ts";
import type { StatementFault } from "./statement-fault.ts";
import type { Toxic } from "./toxic.ts";

export interface Controls {
  readonly pause?: (replica: number) => Promise<void>;
  readonly resume?: (replica: number) => Promise<void>;
  readonly kill?: (replica: number) => Promise<void>;
  /** Kills the command that runs with the addresses of this replica. Resolves to whether there was one. */
  readonly killCommand?: (replica: number) => Promise<boolean>;
  /** Asks a replica to end (SIGTERM), and kills it if that takes too long. Resolves when it has ended. */
  readonly stop?: (replica: number) => Promise<void>;
  /** Starts a replica with these variables beside its own. Resolves when it is ready. */
  readonly restart?: (replica: number, env?: Variables) => Promise<void>;
  /** The variables that make a replica another version of the target (`start.redeploy`). */
  readonly redeployed?: Variables;
  /** Missing where the machine has no libfaketime. */
  readonly skewedClock?: SkewedClock;
  /** Null: the link does not go through Toxiproxy. */
  readonly link?: (name: LinkName, replica: number) => FaultyLink | null;
  /**
   * Tells the processor or a dependency what to do with the next calls for a marker. The cure says whether there was
   * such a call.
   */
  readonly instruct?: (
    reference: string,
    behaviours: readonly ProcessorBehaviour[],
    call?: string,
    nth?: number,
  ) => Promise<() => Promise<Injection>>;
  readonly workers?: WorkerControls;
  readonly database?: DatabaseControls;
  /** For a SQLite file of the environment, if the target has no `database`. */
  readonly sqlite?: SqliteControls;
  /** The store in which a target keeps its keys, where that is not PostgreSQL. */
  readonly store?: StoreControls;
  /** `database` and `store` reach all databases at once. These reach one, by its name in the target file. */
  readonly alone?: Readonly<Record<string, Pick<Controls, "database" | "store">>>;
  /** The next request gets the fault at this one of its operation's statements, from 1. The cure says what it hit. */
  readonly atStatement?: (fault: StatementFault, statement: number) => () => Promise<Injection>;
}

/** For the processes beside the replicas, by their names. */
export interface WorkerControls {
  /** Its supervisor starts it again. */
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
   * Starts a replica, which knows nothing of what is written from now on. The cure kills the primary, and the replica
   * takes over its address. Missing for stores that the environment cannot replicate.
   */
  fallBehind?(): Promise<Cure>;
}

/** Undoes an injected fault. */
export type Cure = () => Promise<void>;

/** Whether a fault fired. `place` says what it hit, such as "an insert into orders". */
export interface Injection {
  readonly hasFired: boolean;
  readonly place?: string;
  /** Why it cannot fire at this target, as a sentence. */
  readonly impossible?: string;
}

/** Environment variables. */
export type Variables = Readonly<Record<string, string>>;

export interface SkewedClock {
  /** The variables that move the clock of a replica. */
  readonly env: Variables;
  /** Compares the time in the replica's responses. Null: they have none. */
  isWrong(replica: number): Promise<boolean | null>;
}

export interface DatabaseControls {
  endSessions(): Promise<void>;
  /** Only a server that the environment started can crash. The cure resolves when it has recovered. */
  crash?(): Promise<Cure>;
  /** Prepares `failOnce`. Until the cure, every write and commit in the database checks whether it must fail. */
  readyToFail(error: DatabaseError, own?: OwnWrites): Promise<Cure>;
  /** One write or commit fails: the next one, or the n-th from now on (`moment`, from 1). */
  failOnce(moment?: number, own?: OwnWrites): Promise<() => Promise<Injection>>;
  /** Every statement that uses a table of the target waits until the cure. */
  lockTables(): Promise<() => Promise<Injection>>;
}

export interface SqliteControls extends Pick<DatabaseControls, "failOnce"> {
  /** Prepares `failOnce`. It calls `send` twice, for one plain request each time. */
  learnWrites(send: () => Promise<unknown>): Promise<void>;
  /** Instead of `learnWrites`: `failOnce` refuses this write, if the file has its table. */
  chooseWrite(write: SqliteWrite): Promise<void>;
}

export interface SqliteWrite {
  readonly table: string;
  readonly verb: "insert" | "update" | "delete";
}

/** Where the requests of an operation write. Names of tables are in lower case and have no schema. */
export interface WrittenTables {
  /** Null: any table, since they call a function of the database. */
  readonly all: readonly string[] | null;
  /** Those that they write without a key, marker, or id. */
  readonly unnamed: readonly string[];
  /** Those that background jobs write. */
  readonly ofJobs: readonly string[];
}

/** Distinguishes the writes of one request from those of background jobs, which must not absorb its fault. */
export interface OwnWrites extends WrittenTables {
  /** In lower case. A row with one of these texts is the request's, in any table. */
  readonly names: readonly string[];
  /** For a load, whose requests overlap: the writes of this kind count, and no others. */
  readonly kind?: WriteKind;
}

export interface WriteKind {
  readonly table: string;
  /** An update changes at least these. Null: it is an insert. */
  readonly columns: readonly string[] | null;
  /** It stands for the commit of a transaction with such a write. */
  readonly isCommit: boolean;
}

/** As PostgreSQL reports it. */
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
