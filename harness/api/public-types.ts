/**
 * The types of the public API. Users compile everything that this file imports, so it must not depend on the types of
 * Node.js or a store.
 */
import type { z } from "zod";
import type { LoadReport as SavedLoad } from "../load/report/load-report.ts";
import type { targetSchema } from "../model/target/target.ts";
import type { Report as SavedReport } from "../report/report.ts";

type Written = z.input<typeof targetSchema>;

type WrittenOperation = NonNullable<Written["operations"]>[string];
type Command = Pick<WrittenOperation, "setup"> & { command: string };

/** A duration with a unit, such as `"2s"`. Every field in milliseconds also accepts this form. */
type Time = `${number}${"ms" | "s" | "m" | "h" | "d"}`;

/** Makes all fields readonly, so that an `as const` object is accepted. Fields in milliseconds also accept a `Time`. */
type DeepReadonly<Value> = Value extends readonly (infer Item)[]
  ? readonly DeepReadonly<Item>[]
  : Value extends object
    ? { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> | (Key extends "ms" | `${string}Ms` ? Time : never) }
    : Value;

/** What a target file holds, as an object. */
export interface Target extends DeepReadonly<Omit<Written, "contract" | "operations">> {
  /** The operations to test, by name. Each is a request that clients send, or the command of a scheduled job. */
  readonly operations?: DeepReadonly<Record<string, WrittenOperation | Command>> | undefined;
  /**
   * The idempotency contract: the id of a built-in contract, or an object that extends one and overrides some of its
   * promises.
   */
  readonly contract?: string | DeepReadonly<Written["contract"]>;
}

/** The fields of report.json, and a few more. `verdict`, `summary`, and `known.result` cover all parts. */
export interface Report extends SavedReport {
  /** Whether the command line would exit with 0. Never true for an inconclusive result. */
  passed: boolean;
  /** The absolute path of the folder with report.html, report.json, report.md, and junit.xml. */
  reportDir: string;
  /** What went wrong without changing the verdict. */
  warnings: string[];
  /** The report for `deliveries`, which run separately if the target also has operations. */
  deliveries?: Report;
  /** The report for the groups in `related`. Absent if they are the target's first part. */
  related?: Report;
  /** The report for `journeys`. Absent if they are the target's first part. */
  journeys?: Report;
}

/** A progress event for `onProgress`. Its `message` is meant for people, and may change between releases. */
export type Progress =
  | { readonly type: "step" | "warning" | "failure"; readonly message: string }
  | { readonly type: "scenario"; readonly message: string; readonly number: number; readonly total: number };

export interface CheckOptions {
  /** Stops the call. It rejects with the signal's reason after everything that it started has ended. */
  readonly signal?: AbortSignal | undefined;
  /**
   * Receives each progress event, and is not awaited. If it throws or rejects, the call continues and reports a
   * warning.
   */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
  /** Where relative paths start, and where `.idemproof/` is. Default: the current folder. */
  readonly cwd?: string | undefined;
  /** The folder for the reports. Default: a new one in `.idemproof/runs/`; `check` writes none. */
  readonly reportDir?: string | undefined;
}

export interface ExploreOptions extends CheckOptions {
  /**
   * How long the call may take. A scenario that would end later is not started. Default: no limit for `run`. For
   * `explore` it is 20 s, and more if its required interleavings need it.
   */
  readonly budgetMs?: number | undefined;
  /** PostgreSQL: `"embedded"` (default), `"container"`, or the URL of a server. */
  readonly database?: string | undefined;
  /** Toxiproxy: `"embedded"` (default), `"container"`, or the URL of one on this machine. */
  readonly toxiproxy?: string | undefined;
  /** Starts the service even if no sandbox protects the servers and files that the project names. */
  readonly skipAddressCheck?: boolean | undefined;
  /** Runs only this part of the work, such as `"2/4"`. It counts from 1. `merge` joins the folders. */
  readonly shard?: string | { readonly index: number; readonly count: number } | undefined;
  /** With `shard`: a name that all shards of this run share, such as the id of the CI run. It sets the default seed. */
  readonly runName?: string | undefined;
}

export interface RunOptions extends ExploreOptions {
  /** A shorter run, as with `--quick`. */
  readonly quick?: boolean | undefined;
  /**
   * Continues the last run in `reportDir`, and runs only its unfinished trials. Starts anew if the code has changed.
   */
  readonly resume?: boolean | undefined;
  /** Ends the run at the first failure. */
  readonly bail?: boolean | undefined;
  /** How many processes share the routes of a journey. Default: as the cores and the memory allow. */
  readonly workers?: number | undefined;
  /** After a failure, finds the fewest steps that reproduce it, for up to five causes, and tries its script. Default: true. */
  readonly minimise?: boolean | undefined;
  /** The seed for all random choices. Default: a new one, which the report names. */
  readonly seed?: number | undefined;
  /** How many times each race is repeated. */
  readonly rounds?: number | undefined;
  /** The number of requests in the largest burst. */
  readonly concurrency?: number | undefined;
  /** Runs only the scenarios with these ids. */
  readonly only?: readonly string[] | undefined;
  /** Tests only the routes that have changed since this Git branch or commit, such as `"origin/main"`. */
  readonly since?: string | undefined;
  /** Like `since`, but a failure or a question that the merge base has too does not count. */
  readonly against?: string | undefined;
  /** Tests only these routes, such as `"POST /orders/:id/ship"` or `"/ship"`. */
  readonly route?: string | readonly string[] | undefined;
  /** Leaves out the scenarios with these ids. */
  readonly except?: readonly string[] | undefined;
  /** How long a request waits for its response. Default: 10 s. */
  readonly timeoutMs?: number | undefined;
  /**
   * Paths of reports or files of known failures, in addition to the target's `known`. Their violations do not count
   * against `passed`.
   */
  readonly known?: readonly string[] | undefined;
  /** If true, the run also fails on violations that the target documents as known limits. */
  readonly failOnLimits?: boolean | undefined;
  /** Hosts outside this machine that may be tested. */
  readonly allowHost?: readonly string[] | undefined;
}

export interface MergeOptions
  extends CheckOptions,
    Pick<RunOptions, "known" | "failOnLimits">,
    Pick<LoadOptions, "baseline"> {}

export interface FuzzOptions extends ExploreOptions, Pick<RunOptions, "seed" | "timeoutMs" | "allowHost"> {
  /** How long to search, at most an hour. Shrinking a failure can add a minute. Default: 2 minutes. */
  readonly budgetMs?: number | undefined;
  /** The maximum number of sequences that run at once. Default: up to 24. */
  readonly concurrency?: number | undefined;
}

/**
 * Set at most one of `rate`, `stages`, and `connections`. Without them, the load searches for the highest sustainable
 * rate.
 */
export interface LoadOptions extends Omit<ExploreOptions, "budgetMs">, Pick<RunOptions, "seed" | "allowHost"> {
  /** Operations per second. */
  readonly rate?: number | undefined;
  /** Each stage ramps from the previous rate to its own. The first stage has a constant rate. */
  readonly stages?: readonly { readonly durationMs: number; readonly rate: number }[] | undefined;
  /** Runs a closed loop with this many connections. */
  readonly connections?: number | undefined;
  readonly durationMs?: number | undefined;
  /**
   * Limits that the load must meet, such as `"p99 < 250ms"`, `"errors < 1%"`, `"rate > 500"`, or for one operation
   * `"order: p99 < 1s"`.
   */
  readonly thresholds?: readonly string[] | undefined;
  /** The path of an earlier load.json. The report shows the change, and `"p99 < baseline + 10%"` limits it. */
  readonly baseline?: string | undefined;
  /** The ids of the faults to inject, such as `"kill-replica"`, or `true` for all faults that the target allows. */
  readonly faults?: boolean | readonly string[] | undefined;
  /** The percentage of operations that get an extra request of each kind. */
  readonly mix?: { readonly duplicates?: number; readonly retries?: number; readonly mismatches?: number } | undefined;
  readonly pace?: "constant" | "exponential" | undefined;
  /**
   * The operation to send, or a weighted mix such as `"order=70,capture=30"`. Default: the first operation of the
   * target.
   */
  readonly operation?: string | undefined;
  /** Plays the journey only up to this route, such as `"POST /orders"`. */
  readonly route?: string | undefined;
  /** Limits the search for the highest rate. A search that needs longer is inconclusive. */
  readonly budgetMs?: number | undefined;
  /** How long a client waits before it retries. Default: 2 s. */
  readonly timeoutMs?: number | undefined;
  /** How far behind schedule the load generator may start operations, at p99. Default: 100 ms. */
  readonly latenessMs?: number | undefined;
  /** When to start: the same for all shards. A number is in milliseconds since 1970. */
  readonly startAt?: Date | number | undefined;
  /** Keeps the history of every request, however much disk that takes. */
  readonly keepHistory?: boolean | undefined;
  /** Serves the figures in the format of Prometheus, at `http://127.0.0.1:<port>/metrics`. */
  readonly metricsPort?: number | undefined;
  /**
   * If false, watches neither tables nor calls to dependencies, which costs the service less capacity. Default: true.
   */
  readonly watch?: boolean | undefined;
}

/** The fields of load.json, and a few more. */
export interface LoadReport extends SavedLoad, Pick<Report, "passed" | "warnings"> {
  /** The absolute path of the folder with load.html, load.json, and load.md. */
  reportDir: string;
}
