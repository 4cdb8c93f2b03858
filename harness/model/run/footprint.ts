/** What one fault-free operation writes, and how the operations of a scenario compare with it. */

import type { Harm } from "../target/harm.ts";
import { type Attempt, requestWithoutNames, withoutIds } from "../target/operation.ts";
import type { Tally } from "./tally.ts";
import type { Site, WatchGaps } from "./writes.ts";

/** Equal for requests that should leave the same footprint. */
export function requestShape(attempt: Attempt): string {
  return withoutIds(requestWithoutNames(attempt));
}

/** What the watched tables add to the ground truth of a scenario. */
export interface Footprints {
  /** The markers of operations whose job writes what the queries read. */
  readonly lateQueries?: ReadonlySet<string>;
  /** The markers of operations whose job has written all that it writes for a clean one. */
  readonly finished?: ReadonlySet<string>;
  /** The tables whose rows are no effects, without their schemas. */
  readonly logs?: ReadonlySet<string>;
  /** By marker. */
  readonly tallies: ReadonlyMap<string, readonly Tally[]>;
  /** By marker: how often each operation made its main write. Null: a query decides, or some operation has none. */
  readonly executions: ReadonlyMap<string, number> | null;
  /** Every main write names its operation, so that `executions` needs no window. */
  readonly isNamed: boolean;
  /** For related messages: why their trials cannot show a pass. */
  readonly obstacles?: readonly string[];
}

/** A write that was repeated or missing, and that may not be an effect. */
export interface Question {
  /** The table or column. */
  readonly name: string;
  /** If `name` is a route: the column that its repeat changes again. */
  readonly column?: string;
  /** It asks what a provider does. The cell that needs the answer keeps the run from passing. */
  readonly isAboutProvider?: true;
  /** What the run would have found if the write is an effect. */
  readonly harms: readonly Harm[];
  readonly message: string;
  readonly choices: readonly { readonly when: string; readonly line: string }[];
}

/** What a whole run learned about tables. */
export interface WatchedTables {
  readonly tables: readonly string[];
  readonly omitted: readonly string[];
  readonly gaps: WatchGaps;
  readonly footprints: readonly {
    readonly operation: string;
    readonly name: string;
    readonly role: string;
    readonly seen: string;
  }[];
  /** The names of the footprints that every attempt writes, also a retry. */
  readonly perAttempt?: readonly string[];
  readonly warnings: readonly Question[];
  /** Where an effect may have gone unseen, in sentences. They are part of `omitted`. */
  readonly blindSpots: readonly string[];
  /** Only for a window of a load. */
  readonly shares?: readonly Share[];
}

/** What the operations of one window add to the bounds for a place's changes or calls that name no operation. */
export interface Share {
  /** Distinguishes the places. */
  readonly id: string;
  readonly name: string;
  /** Null: it is a route of a dependency. */
  readonly site: Site | null;
  /** `tables.count` names it. */
  readonly isCounted: boolean;
  /** How many they must and may still make, beside those that name them. */
  readonly must: number;
  readonly may: number;
  /** So many of `must` may rightly be missing: the target file says so, or their row of `data` has an amount of zero. */
  readonly mayLack?: number;
  /** Only some operations make one. */
  readonly isOptional?: boolean;
  /** How many one execution makes. */
  readonly unit: number;
  /** It shows the operation's effect as a whole. */
  readonly isMain: boolean;
  /** Work after the response makes it. */
  readonly isLate?: boolean;
  /** Each change of an operation has its marker. Any other change there is a job's. */
  readonly isTied: boolean;
  /** Operations without a retry or a fault make none that lacks their name. */
  readonly isNamed: boolean;
  /** A surplus, or a loss, proves harm. Otherwise it raises a question. */
  readonly proves: Readonly<Record<"twice" | "lost", boolean>>;
}

/** The one blind spot that no line of the target file can accept: the tables were watched, and the evidence is gone. */
export const WATCH_LOST =
  "the tables of an environment could not be watched to the end, so a second effect may be hidden: remove the cause, or set `tables.watch: false`";
