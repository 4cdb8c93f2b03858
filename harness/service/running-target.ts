/** A target in a running environment: where it listens, and what Idemproof can do to it. */

import type { Controls } from "../model/run/controls.ts";
import type { LinkName } from "../model/run/fault.ts";
import type { AppliedRights } from "../model/run/row-policies.ts";
import type { LinkState } from "../model/run/scenario.ts";
import type { TargetFile } from "../model/target/target.ts";
import type { Backend } from "./backend.ts";
import type { Broker } from "./broker/broker.ts";
import type { Commands } from "./commands.ts";
import type { ContainerFiles } from "./compose/container-files.ts";
import { LockWaits } from "./databases/lock-waits.ts";
import type { Failpoints } from "./failpoints.ts";
import type { LineHook } from "./hooks/line-hook.ts";
import type { UnmockedCalls } from "./hooks/unmocked-calls.ts";
import type { Dependencies } from "./mocks/dependencies.ts";
import type { Processor } from "./mocks/running-processor.ts";
import type { Supervision } from "./process/supervision.ts";
import type { CountedReplicas } from "./replicas/bench-replicas.ts";
import type { ServiceCopy } from "./sandbox/sandbox.ts";
import type { StatementFailpoints } from "./statements/statement-failpoints.ts";
import type { StoreProxy } from "./store-proxy/store-proxy.ts";
import type { Restart } from "./stores/changes/emptied-tables.ts";
import type { Workers } from "./work/workers.ts";

/** The folder in which the processes of a service run. */
export interface ServiceFolder {
  readonly path: string;
  /**
   * Set if `path` is in this environment's private copy of the project. Otherwise `path` is the user's own folder,
   * shared by all environments.
   */
  readonly copy?: ServiceCopy | undefined;
  /** The folder for the logs of all environments. */
  readonly logs: string;
  /** When the service was ready for its first request, by `Date.now()`. */
  readonly readyMs: number;
  /** How long the processes and the seed took to get there, without `install` and `migrate`, which a run needs once. */
  readonly startMs: number;
  /** The ports and folders that belong to this environment, as they may be spelled in a row or in a request. */
  readonly addresses: readonly string[];
}

export interface RunningTarget {
  readonly urls: readonly URL[];
  readonly http2Urls: readonly URL[];
  /** The baseline replicas, which run without the idempotency layer. Often empty. */
  readonly baselineUrls: readonly URL[];
  /**
   * Starts replicas whose statements a benchmark counts, or resolves to the reason why it cannot. Absent if `folder`
   * is.
   */
  readonly startCounted?: () => Promise<CountedReplicas | string>;
  /** The URLs that reach the replicas through Toxiproxy. Empty if client connections cannot get network faults. */
  readonly clientLinks: readonly URL[];
  /** One proxy for each replica, in front of its stores. Empty if no statement can be held. */
  readonly storeProxies: readonly StoreProxy[];
  /** The URLs of the environment's databases, by their names in the target file. */
  readonly databases: Readonly<Record<string, string>>;
  /** The names of the databases whose servers belong to this run and end with it. */
  readonly ownServers?: readonly string[];
  /** The row security of the service's database user. Set only for a run of operations. */
  readonly rights?: AppliedRights;
  /** Where the database server comes from, as chosen with `--database`. */
  readonly databaseBackend?: Backend | undefined;
  /** Tracks the files in the service's containers. Set only for a compose stack. */
  readonly containerFiles?: ContainerFiles;
  /** A digest of the image of each compose service. */
  readonly images?: Readonly<Record<string, string>>;
  /** The compose services that look like unsupported stores, such as MongoDB. */
  readonly unknownStores?: readonly string[];
  /** Unsupported stores of a service outside a stack, each with its evidence: `MongoDB (MONGO_URL)`. */
  readonly otherServers?: readonly string[];
  /** The service's working folder. Absent if Idemproof did not start the service, or started it in containers. */
  readonly folder?: ServiceFolder | undefined;
  /** The hook that finds source lines, if the replicas and workers started with it. */
  readonly lineHook?: LineHook;
  /**
   * Adds the line hook to processes that start later. Absent without `folder`, with `lineHook`, or with `start.lines:
   * false`.
   */
  readonly hookLines?: () => Promise<LineHook>;
  /** Absent if `folder` is absent. */
  readonly unmockedCalls?: UnmockedCalls;
  /** What `${name}` stands for in this environment, such as `scratch` and `postgres.port`. */
  readonly names: Readonly<Record<string, string>>;
  /** Connects to the environment's databases, to ask which session blocks which. */
  readonly lockWaits: (signal: AbortSignal) => Promise<LockWaits>;
  readonly processor: Processor | null;
  /** The mocks. Left out if the target file names no dependencies. */
  readonly dependencies?: Dependencies;
  /** Null if the target has no failpoints. */
  readonly failpoints: Failpoints | null;
  /** Null if the target consumes no queue. */
  readonly broker: Broker | null;
  /** Failpoints at statements, for operations that declare none. Null if no statement can be held. */
  readonly statements: StatementFailpoints | null;
  /** The service's background workers. Absent if Idemproof did not start the service. */
  readonly workers?: Workers;
  /** Runs operations that are shell commands. Absent if Idemproof did not start the service. */
  readonly commands?: Commands;
  readonly links: Readonly<Record<LinkName, LinkState>>;
  /**
   * Set while Toxiproxy is being fetched. Until then, `links` shows the expected state, and no network fault can be
   * injected.
   */
  readonly lateLinks?: LateLinks;
  readonly controls: Controls;
  /** The start and end time of each replica restart that a fault has caused so far. */
  readonly restarts?: readonly Restart[];
  /** Pauses the replicas while Idemproof locks a file in their scratch folder. */
  readonly pauses?: Disposable;
  /** Returns report notes on what the sandbox has blocked so far in any environment. Absent without a sandbox. */
  readonly sandboxNotes?: () => readonly string[];
  /** Why the run cannot pass: the sandbox has blocked what may be the effect of a request. */
  readonly unseenEffects?: () => Promise<readonly string[]>;
  /** Null if Idemproof did not start the target. */
  readonly supervision: Supervision | null;
  /**
   * Sets the readiness check for later restarts. `init` needs this, because it finds the check only after the first
   * start.
   */
  readonly useReadyOf?: (start: NonNullable<TargetFile["start"]>) => void;
  /** The CPU time that a replica has used, by default the first. Absent or null if the system does not report it. */
  readonly cpuMs?: (replica?: number) => number | null;
  /** Lists the current process groups of the replicas and workers. Absent if `folder` is absent. */
  readonly groups?: () => readonly number[];
  /** Says which replica has ended, or null while all run. Always null for a target that Idemproof did not start. */
  readonly ended: () => string | null;
  /**
   * Describes a supporting server, such as a database, that has exited, or returns null. Such an exit is not the
   * service's fault.
   */
  readonly environmentEnded: () => string | null;
}

interface LateLinks {
  readonly fetching: Fetching<unknown>;
  /**
   * Waits for Toxiproxy, and returns the target with its network links or the reason why they are unavailable. Call
   * this only once.
   */
  open(): Promise<RunningTarget>;
}

/** A download or a build of Toxiproxy. */
export interface Fetching<Result> {
  readonly ended: Promise<Result>;
  /** Describes the progress. */
  state(): string;
  /** Signals that the run is now waiting for the result. */
  hurry(): void;
}

/** A target that Idemproof did not start. */
export function alreadyRunning(file: TargetFile): RunningTarget {
  return {
    urls: (file.urls ?? []).map((url) => new URL(url)),
    http2Urls: Array.isArray(file.http2) ? file.http2.map((url) => new URL(url)) : [],
    baselineUrls: [],
    clientLinks: [],
    storeProxies: [],
    databases: {},
    names: {},
    lockWaits: async () => new LockWaits(),
    processor: null,
    failpoints: null,
    broker: null,
    statements: null,
    links: { client: "absent", database: "absent", processor: "absent" },
    controls: {},
    supervision: null,
    ended: () => null,
    environmentEnded: () => null,
  };
}

/**
 * Describes a server or replica that has exited, or returns null. Servers are checked first, because their exit can
 * crash a replica.
 */
export function endedProcessOf(running: RunningTarget): string | null {
  return running.environmentEnded() ?? running.ended();
}

/**
 * The base folder for the commands and SQLite paths of the ground truth. `directory` is the folder of the target file.
 */
export function probeDirectory(directory: string, { folder }: Pick<RunningTarget, "folder">): string {
  return folder?.copy?.targetDirectory ?? directory;
}
