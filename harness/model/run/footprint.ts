/** What one fault-free operation writes, and how the operations of a scenario compare with it. */

import type { Harm } from "../target/harm.ts";
import { type Attempt, requestWithoutNames, withoutIds } from "../target/operation.ts";
import type { Tally } from "./tally.ts";
import type { Site, WatchGaps } from "./writes.ts";

/** A text that is equal for requests that should make the same writes. */
export function requestShape(attempt: Attempt): string {
  return withoutIds(requestWithoutNames(attempt));
}

/** The additional evidence about a scenario's effects that comes from watching table writes. */
export interface Footprints {
  /** The markers of operations whose background job writes the rows that the effect queries read. */
  readonly lateQueries?: ReadonlySet<string>;
  /** The markers of operations whose background job has made all the writes of a fault-free operation. */
  readonly finished?: ReadonlySet<string>;
  /** The log tables, whose rows do not count as effects. The names have no schema. */
  readonly logs?: ReadonlySet<string>;
  /** The write counts of each operation, by its marker. */
  readonly tallies: ReadonlyMap<string, readonly Tally[]>;
  /**
   * How often each operation made its main write, by marker. Null if a query counts the effects, or if some operation
   * has no main write.
   */
  readonly executions: ReadonlyMap<string, number> | null;
  /** Every main write identifies its operation, so `executions` does not depend on time windows. */
  readonly isNamed: boolean;
  /** The reasons why the trials of related messages cannot pass. */
  readonly obstacles?: readonly string[];
}

/** A question for the user about a repeated or missing write that may be harmless. */
export interface Question {
  /** The table or column. */
  readonly name: string;
  /** If `name` is a route: the column that a repeated request changes again. */
  readonly column?: string;
  /** The question is about a provider's behaviour. The run cannot pass while a scorecard cell needs the answer. */
  readonly isAboutProvider?: true;
  /** The question is about this route, which behaves differently than in the snapshot. `message` says how to accept that. */
  readonly changedRoute?: string;
  /** The harms that the run would report if the user counts this write as an effect. */
  readonly harms: readonly Harm[];
  readonly message: string;
  readonly choices: readonly { readonly when: string; readonly line: string }[];
}

/** Summarises the table writes that were observed in the whole run. */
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
  readonly warnings: readonly Question[];
  /** Sentences that describe where the run may have missed an effect. `omitted` also contains them. */
  readonly blindSpots: readonly string[];
  /** The expected numbers of changes. Set only for a time window of a load test. */
  readonly shares?: readonly Share[];
}

/**
 * The expected number of anonymous changes or calls at one table or route, for one time window of a load test. A change
 * is anonymous if it does not identify its operation.
 */
export interface Share {
  /** A unique id of the table, column, or route. */
  readonly id: string;
  readonly name: string;
  /** Null for a route of a dependency. */
  readonly site: Site | null;
  /** The setting `tables.count` lists this place. */
  readonly isCounted: boolean;
  /** The minimum (`must`) and maximum (`may`) number of changes, excluding those that identify their operation. */
  readonly must: number;
  readonly may: number;
  /**
   * How many of the `must` changes may be missing, because the target file allows it or the row of `data` has an amount
   * of zero.
   */
  readonly mayLack?: number;
  /** Only some operations make this change. */
  readonly isOptional?: boolean;
  /** The number of changes per execution. */
  readonly unit: number;
  /** This change is the operation's main effect. */
  readonly isMain: boolean;
  /** Background work makes this change after the response. */
  readonly isLate?: boolean;
  /** Each change by an operation contains its marker. Any other change here comes from a background job. */
  readonly isTied: boolean;
  /** Without a retry or a fault, every change here identifies its operation. */
  readonly isNamed: boolean;
  /** Whether an extra change (`twice`) or a missing one (`lost`) proves harm. If not, the report asks the user. */
  readonly proves: Readonly<Record<"twice" | "lost", boolean>>;
}

/**
 * The message for tables that were watched, but whose evidence was lost. It is the only blind spot that the target file
 * cannot accept.
 */
export const WATCH_LOST =
  "the tables of an environment could not be watched to the end, so a second effect may be hidden: remove the cause, or set `tables.watch: false`";
