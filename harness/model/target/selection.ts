/** What `run --since` knows about a recording, and which routes it selects. */
import { z } from "zod";
import type { Source } from "../../core/source-line.ts";
import type { ServiceRoute } from "./service-routes.ts";
import { type UnrunWrite, unrunWriteSchema } from "./unrun-write.ts";

export const selectionSchema = z.strictObject({
  ref: z.string(),
  /** The commit with which the files were compared: the merge base of `ref` and `HEAD`. */
  base: z.string(),
  /** The selected routes, each with the changes that concern it. */
  changed: z.array(z.strictObject({ route: z.string(), reasons: z.array(z.string()) })),
  /** The writing routes that got no trials of their own. Empty if the service was not started. */
  unchanged: z.array(z.string()),
  /** The changes that concern no writing route of the test. Documents and comments are not listed. */
  unreached: z.array(z.string()),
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
  /** The reasons that keep the run from passing. It is present only if the journey ended without a route to test. */
  readonly withoutRoute?: readonly string[];
}

/** A time span of a recording. A `request` window ends with the response, and its `job` window at the next request. */
export interface CoverageWindow {
  readonly kind: "start" | "idle" | "request" | "job";
}

export interface RanFunction {
  /** The source file, relative to the repository's root. A bundler may give only the end of that path. */
  readonly file: string;
  readonly line: number;
  /** The function's column. Node.js reports a column, while Python reports a name. */
  readonly column?: number;
  readonly name?: string;
  readonly window: CoverageWindow;
}

export interface Coverage {
  readonly functions: readonly RanFunction[];
  readonly loadedFiles: ReadonlySet<string>;
  /** The installed packages that the service loaded. */
  readonly packages: ReadonlySet<string>;
  /** The files that a loader compiled without a source map. */
  readonly unmappedFiles: ReadonlySet<string>;
  /** The replicas and workers that reported no code of the project. */
  readonly silentProcesses: readonly string[];
}

export interface CoveredRequest {
  readonly route: string;
  readonly method: string;
  readonly path: string;
  readonly windows: readonly CoverageWindow[];
  /** The tables that the request and its jobs use. `*` means any table. */
  readonly tables: readonly string[];
  readonly reads: readonly string[];
  /** The places that the request and its jobs change. */
  readonly writes: readonly string[];
  /** Whether a store changed after the request's response. */
  readonly hasJob: boolean;
}

/** A statement or a call of a recording. */
export interface SentStep {
  /** The project's source lines that sent this step, innermost first. */
  readonly source: Source;
  /** The step's effect, such as `writes wallets`. It is absent for a read, and for a write to a log. */
  readonly effect?: string | undefined;
}

export interface CoveredRecording {
  readonly requests: readonly CoveredRequest[];
  /** The statements and calls that the service sent. The list is empty if the changes add no call. */
  readonly sent: readonly SentStep[];
  readonly isLog: (table: string) => boolean;
  readonly tables: readonly string[];
  /** The functions that ran. It is absent if the service runs without the line hook. */
  readonly coverage: Coverage | undefined;
}

/** Returns the selection, and all routes that a change concerns. Some of those may write only in a later play. */
export type SelectRoutes = (recording: CoveredRecording) => {
  readonly selection: Selection;
  readonly routes: ReadonlySet<string>;
};

/**
 * The position of a new call's callee. Lines count from 1, and columns from 0. A call's index in the list is its id.
 */
export interface WatchedCall {
  readonly file: string;
  readonly from: readonly [line: number, column: number];
  readonly to: readonly [line: number, column: number];
  /** The first characters of the call. Without a source map, they confirm that a loader has not moved it. */
  readonly start: string;
}

/** What the hooks have reported about the new calls, by their ids. */
export interface CallRuns {
  readonly ran: ReadonlySet<number>;
  /** The calls that a hook has loaded, and would report if they ran. */
  readonly watched: ReadonlySet<number>;
}

export interface NewCalls {
  readonly all: readonly WatchedCall[];
  /** Finds the calls that may write, and that the recordings did not run. */
  writesAfter(recording: CoveredRecording, runs: CallRuns): NewWrites;
}

/** A route that no test sends, as the report's `routeList` describes it. */
export interface UnreachedRoute extends Pick<ServiceRoute, "route" | "code"> {
  readonly isMarked?: true | undefined;
  readonly isNewlyListed?: true | undefined;
}

export interface NewWrites {
  readonly ids: readonly number[];
  /** Returns the blocks that have still not run, and the changed files that no hook could watch. */
  leftAfter(
    runs: CallRuns,
    unreached: readonly UnreachedRoute[],
  ): { readonly unrunWrites: UnrunWrite[]; readonly unwatched: string[] };
}

export interface Since extends Pick<Selection, "ref" | "base"> {
  readonly selectRoutes: SelectRoutes | undefined;
  readonly newCalls: NewCalls | undefined;
  /** The routes that the changes add to the part `unreached` of a snapshot. */
  readonly newlyListed: readonly string[];
}

/** Joins the selections of several journeys or shards. */
export function joinedSelection(all: readonly Selection[]): Selection | undefined {
  const [first] = all;
  const changed = new Map(all.flatMap((one) => one.changed).map((one) => [one.route, one]));
  const unchanged = [...new Set(all.flatMap((one) => one.unchanged))].filter((route) => !changed.has(route));
  const unreached = first?.unreached.filter((text) => all.every((one) => one.unreached.includes(text))) ?? [];
  // Keep only the blocks that no shard has run.
  const unrunWrites = first?.unrunWrites?.filter(({ name }) =>
    all.every((one) => one.unrunWrites?.some((other) => other.name === name) ?? true),
  );
  return (
    first && { ...first, changed: [...changed.values()], unchanged, unreached, ...(unrunWrites && { unrunWrites }) }
  );
}
