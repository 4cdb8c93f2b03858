/** What `run --since` knows about a recording, and which routes it selects. */
import { z } from "zod";
import type { Source } from "../../core/source-line.ts";
import type { ServiceRoute } from "./service-routes.ts";
import { type UnrunWrite, unrunWriteSchema } from "./unrun-write.ts";

export const selectionSchema = z.strictObject({
  /** The value of `--since`. */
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
  /** Present if the journey has ended without a route to test. It lists what keeps the run from passing. */
  readonly withoutRoute?: readonly string[];
}

/** A span of a recording. A `request` ends with its response, and its `job` lasts until the next request. */
export interface CoverageWindow {
  readonly kind: "start" | "idle" | "request" | "job";
}

export interface RanFunction {
  /** The source file, from the root of the repository. A bundler may give only the end of that path. */
  readonly file: string;
  readonly line: number;
  /** Node.js gives a column, and Python gives a name. */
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
  /** The tables that it and its jobs use. `*` stands for any table. */
  readonly tables: readonly string[];
  readonly reads: readonly string[];
  /** The places that it and its jobs change. */
  readonly writes: readonly string[];
  /** A store changed after its response. */
  readonly hasJob: boolean;
}

/** A statement or a call of a recording. */
export interface SentStep {
  /** The lines of the project that sent it, from the inside. */
  readonly source: Source;
  /** Such as `writes wallets`. Absent for a read, and for a write to a log. */
  readonly effect?: string | undefined;
}

export interface CoveredRecording {
  readonly requests: readonly CoveredRequest[];
  /** Empty if the changes add no call. */
  readonly sent: readonly SentStep[];
  readonly isLog: (table: string) => boolean;
  readonly tables: readonly string[];
  /** Absent if the service runs without the hook. */
  readonly coverage: Coverage | undefined;
}

/** Returns the selection, and all routes that a change concerns. Some of those may write only in a later play. */
export type SelectRoutes = (recording: CoveredRecording) => {
  readonly selection: Selection;
  readonly routes: ReadonlySet<string>;
};

/** The callee of a new call. Lines count from 1, and columns from 0. Its position in the list is its id. */
export interface WatchedCall {
  readonly file: string;
  readonly from: readonly [line: number, column: number];
  readonly to: readonly [line: number, column: number];
  /** The first characters. Without a source map, they show that a loader has not moved the call. */
  readonly start: string;
}

/** The ids of new calls. */
export interface CallRuns {
  readonly ran: ReadonlySet<number>;
  /** A hook has loaded these, and would report them. */
  readonly watched: ReadonlySet<number>;
}

export interface NewCalls {
  readonly all: readonly WatchedCall[];
  /** Finds the calls that may write, and that the recordings did not run. */
  writesAfter(recording: CoveredRecording, runs: CallRuns): NewWrites;
}

export interface NewWrites {
  readonly ids: readonly number[];
  /** The blocks that are still left, and the changed files in which no hook can tell. */
  leftAfter(
    runs: CallRuns,
    unreached: readonly ServiceRoute[],
  ): { readonly unrunWrites: UnrunWrite[]; readonly unwatched: string[] };
}

export interface Since extends Pick<Selection, "ref" | "base"> {
  readonly selectRoutes: SelectRoutes | undefined;
  readonly newCalls: NewCalls | undefined;
}

/** Joins the selections of several journeys or shards. */
export function joinedSelection(all: readonly Selection[]): Selection | undefined {
  const [first] = all;
  const changed = new Map(all.flatMap((one) => one.changed).map((one) => [one.route, one]));
  const unchanged = [...new Set(all.flatMap((one) => one.unchanged))].filter((route) => !changed.has(route));
  const unreached = first?.unreached.filter((text) => all.every((one) => one.unreached.includes(text))) ?? [];
  // A trial of any shard may have run a block.
  const unrunWrites = first?.unrunWrites?.filter(({ name }) =>
    all.every((one) => one.unrunWrites?.some((other) => other.name === name) ?? true),
  );
  return (
    first && { ...first, changed: [...changed.values()], unchanged, unreached, ...(unrunWrites && { unrunWrites }) }
  );
}
