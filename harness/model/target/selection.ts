/** What `run --since` knows about a recording, and which routes it selects. */
import { z } from "zod";
import type { Source, SourceLine } from "../../core/source-line.ts";
import type { ServiceRoute } from "./service-routes.ts";
import { type UnrunWrite, unrunWriteSchema } from "./unrun-write.ts";

export const selectionSchema = z.strictObject({
  ref: z.string(),
  /** The commit with which the files were compared: the merge base of `ref` and `HEAD`. */
  base: z.string(),
  /** The selected routes. `reasons` names the code changes that affect each route, or the trial that has selected it. */
  changed: z.array(z.strictObject({ route: z.string(), reasons: z.array(z.string()) })),
  /** The writing routes that were not selected. Empty if the service was not started. */
  unchanged: z.array(z.string()),
  repeated: z
    .array(z.string())
    .optional()
    .describe("The unchanged routes that got their repeat. If `firstPass` lists a change, they got the first pass"),
  /** The code changes that affect no writing route of the test. Changes to documents and comments are not listed. */
  unreached: z.array(z.string()),
  firstPass: z
    .array(z.string())
    .optional()
    .describe("The changes that no evidence ties to a route, such as a lock file. They give each route the first pass"),
  isPassPartial: z.literal(true).optional().describe("`--only` or `--except` left out a part of the first pass"),
  unrunWrites: z
    .array(unrunWriteSchema)
    .optional()
    .describe("The added blocks that may write, and that no play ran. Each is a question, unless it is accepted"),
  unwatched: z
    .array(z.string())
    .optional()
    .describe("The changed files in which Idemproof cannot see which blocks ran"),
});

export type Selection = z.output<typeof selectionSchema>;

export interface JourneySelection {
  readonly journey: string;
  readonly selection: Selection;
  /** Present only if the journey ended without a route to test. It lists the problems that prevent a pass, if any. */
  readonly withoutRoute?: readonly string[];
  /** The unchanged routes whose repeat or first pass had not finished when the run ended. */
  readonly unfinished?: readonly string[];
}

/**
 * A time span of the recording. For each span, the service reports which functions ran. A `request` span lasts from a
 * request to its response. A `job` span covers the background work from that response to the next request.
 */
export interface CoverageWindow {
  readonly kind: "start" | "idle" | "request" | "job";
}

export interface RanFunction {
  /** The source file, relative to the repository's root. A bundler may give only the end of that path. */
  readonly file: string;
  readonly line: number;
  /** The column in the source line. Node.js identifies a function by `column`, and Python by `name`. */
  readonly column?: number;
  readonly name?: string;
  readonly window: CoverageWindow;
}

export interface Coverage {
  readonly functions: readonly RanFunction[];
  readonly loadedFiles: ReadonlySet<string>;
  /** The project's files that the service opened, such as templates and settings. */
  readonly readFiles: ReadonlySet<string>;
  /** The installed packages that the service loaded. */
  readonly packages: ReadonlySet<string>;
  /** The files that a loader, such as `tsx`, compiled without a source map. */
  readonly unmappedFiles: ReadonlySet<string>;
  /** The replicas and workers that ran no project file. Lists all replicas if no request ran a project file. */
  readonly silentProcesses: readonly string[];
}

export interface CoveredRequest {
  readonly route: string;
  readonly method: string;
  readonly path: string;
  readonly windows: readonly CoverageWindow[];
  /** The tables that the request and its jobs use. `*` says that they may read others. */
  readonly tables: readonly string[];
  /** What the request and its jobs change, such as tables, kinds of Redis keys, and routes of dependencies. */
  readonly writes: readonly string[];
  /** Whether a store changed after the request's response. */
  readonly hasJob: boolean;
}

/** A database statement or an outgoing call that the service sent during the recording. */
export interface SentStep {
  /** The stack of the project's source lines that sent this statement or call, innermost first. */
  readonly source: Source;
  /** What the statement or call changes, such as `writes wallets`. Absent for a read, and for a write to a log. */
  readonly effect?: string | undefined;
}

export interface CoveredRecording {
  readonly requests: readonly CoveredRequest[];
  /** The database statements and outgoing calls of the service. Empty if the code changes add no function call. */
  readonly sent: readonly SentStep[];
  readonly isLog: (table: string) => boolean;
  readonly tables: readonly string[];
  /** The code coverage. Undefined if Idemproof has not loaded its tracing code into the service. */
  readonly coverage: Coverage | undefined;
}

/**
 * Selects the routes for `--since`. `selection` is for the report. `routes` has all routes that the code changes
 * affect. It includes routes that wrote nothing in the recording, because they may write when they are sent again
 * later.
 */
export type SelectRoutes = (recording: CoveredRecording) => {
  readonly selection: Selection;
  readonly routes: ReadonlySet<string>;
};

/**
 * A function call that the code changes have added. `from` and `to` enclose its callee, such as `db.save` in
 * `db.save(order)`. Lines count from 1, and columns from 0. A call's id is its index in `NewCalls.all`.
 */
export interface WatchedCall {
  readonly file: string;
  readonly from: readonly [line: number, column: number];
  readonly to: readonly [line: number, column: number];
  /**
   * The first characters of the call. If there is no source map, they confirm that the loaded code still has the call
   * at this position.
   */
  readonly start: string;
}

/** Which newly added function calls have run, by call id. Idemproof's tracing code inside the service reports this. */
export interface CallRuns {
  readonly ran: ReadonlySet<number>;
  /** The calls that Idemproof has instrumented in the running service. It cannot see whether any other call runs. */
  readonly watched: ReadonlySet<number>;
}

export interface NewCalls {
  readonly all: readonly WatchedCall[];
  /** Finds the newly added function calls that may write data, and that did not run while the tests were recorded. */
  writesAfter(recording: CoveredRecording, runs: CallRuns): NewWrites;
}

/** A route that no test sends, as the report's `routeList` describes it. */
export interface UnreachedRoute extends Pick<ServiceRoute, "route" | "code"> {
  readonly isMarked?: true | undefined;
  readonly isNewlyListed?: true | undefined;
}

export interface NewWrites {
  readonly ids: readonly number[];
  /** Returns the new code blocks that have still not run, and the changed files in which we cannot see what ran. */
  leftAfter(
    runs: CallRuns,
    unreached: readonly UnreachedRoute[],
  ): { readonly unrunWrites: UnrunWrite[]; readonly unwatched: string[] };
}

export interface Since extends Pick<Selection, "ref" | "base"> {
  readonly selectRoutes: SelectRoutes | undefined;
  readonly newCalls: NewCalls | undefined;
  /** Set by `--against`: the merge base says whether a failure is old. */
  readonly asksBase?: boolean;
  /** Set by `--against`: whether the branch has added or changed this line. */
  readonly isChanged?: (line: SourceLine) => boolean;
  /** Set by `--against`: the change may repair something, because it adds a word such as `transaction`. */
  readonly addsGuard?: boolean;
  /**
   * The routes that the diff adds to the section `unreached` of a snapshot file. That section lists routes without a
   * test.
   */
  readonly newlyListed: readonly string[];
}

/** Joins the selections of several journeys or shards. */
export function joinedSelection(all: readonly Selection[]): Selection | undefined {
  const [first] = all;
  if (first === undefined) return undefined;
  const changed = new Map(all.flatMap((one) => one.changed).map((one) => [one.route, one]));
  const unchanged = [...new Set(all.flatMap((one) => one.unchanged))].filter((route) => !changed.has(route));
  const repeated = unchanged.filter((route) => all.some((one) => one.repeated?.includes(route)));
  const firstPass = [...new Set(all.flatMap((one) => one.firstPass ?? []))];
  const unreached = first.unreached.filter((text) => all.every((one) => one.unreached.includes(text)));
  // Count a block of new code as never run only if every journey or shard says so. Ignore those without such a list.
  const unrunWrites = first.unrunWrites?.filter(({ name }) =>
    all.every((one) => one.unrunWrites?.some((other) => other.name === name) ?? true),
  );
  return {
    ...first,
    changed: [...changed.values()],
    unchanged,
    unreached,
    ...(all.some((one) => one.repeated) && { repeated }),
    ...(firstPass.length > 0 && { firstPass }),
    ...(unrunWrites && { unrunWrites }),
  };
}
