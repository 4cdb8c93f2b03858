/** What a run of journeys saves as it goes, so that `--resume` can continue it. It contains no secrets. */

import type { Micros } from "../target/operation.ts";
import type { Event } from "./event.ts";
import type { KeySituation, RouteKey } from "./key-checks.ts";
import type { PairResult } from "./rivals.ts";
import type { RouteFacts } from "./route-facts.ts";
import type { RouteGroup, RouteTrial } from "./route-group.ts";
import type { CellGap } from "./scorecard.ts";

/** What a route has recorded since its previous milestone. */
export interface Milestone {
  /** The title of the milestone's phase. It is absent for the search for a late write. */
  readonly phase?: string | undefined;
  /** The id of the part of the phase to which the milestone belongs, if any. */
  readonly part?: string | undefined;
  /** What the milestone finishes: the id of a candidate or a part, or the title of a phase. */
  readonly finishes?: string | undefined;
  /** The saved result of the finished candidate, which its phase needs in a resumed run. */
  readonly result?: unknown;
  /**
   * The parts that must also be saved before this phase counts as finished. Other environments may have played some.
   */
  readonly needs?: readonly string[];
  /** True for a confirmed failure, which is kept even if its candidate was not finished. */
  readonly isFailure?: true;
  readonly trials: readonly RouteTrial[];
  readonly gaps: readonly CellGap[];
  readonly pairs: readonly PairResult[];
}

/** The saved checks of a route's idempotency key. Their evidence is the attempts within each scenario's time span. */
export interface SavedKeyChecks {
  readonly route: string;
  readonly key: RouteKey;
  readonly judged: readonly { readonly id: KeySituation; readonly from: Micros; readonly until: Micros }[];
  readonly skipped: readonly (readonly [KeySituation, string])[];
}

/** What the finished phases of a route have learned, and later phases need. */
export interface RouteLessons {
  readonly stops: readonly number[];
  readonly wrongStops: readonly number[];
  /** The titles of the phases whose likeliest trials have run. */
  readonly opened: readonly string[];
  readonly keptTimes: readonly string[];
  readonly brokenRules?: readonly string[] | undefined;
  readonly jobOwner?: { readonly name: string; readonly route: string } | undefined;
  readonly keyChecks?: SavedKeyChecks | undefined;
}

/** An entry of the progress file. It extends what one environment has recorded about a route. */
export interface RouteEntry {
  readonly type: "route";
  readonly name: string;
  /** The number of the record that this entry extends. It is unique within one run. */
  readonly record: number;
  /** A key that is equal for two recordings if their clean plays agree. */
  readonly behaviour: string;
  /** The route's data. This field and the next one contain only what has changed since the record's previous entry. */
  readonly group: Partial<RouteGroup>;
  readonly facts: Partial<RouteFacts>;
  readonly newBaselines: readonly RouteTrial[];
  /** The indexes of the saved baselines that the run has since discarded. */
  readonly discarded: readonly number[];
  readonly milestones: readonly Milestone[];
  readonly lessons: RouteLessons;
}

export type ProgressEntry =
  | RouteEntry
  | { readonly type: "calls"; readonly ran: readonly number[] }
  | { readonly type: "reopened"; readonly name: string }
  | { readonly type: "events"; readonly at: Micros; readonly events: readonly Event[] };

/** What one environment of an earlier run has finished on a route. */
export interface EarlierRecord {
  readonly behaviour: string;
  readonly group: RouteGroup;
  readonly hasFailure: boolean;
  /** The results of the finished candidates, parts, and phases. */
  readonly finished: ReadonlyMap<string, unknown>;
}

export interface EarlierRoute {
  readonly name: string;
  readonly journey: string;
  /** The route's records from earlier runs, oldest first. */
  readonly records: readonly EarlierRecord[];
  readonly lessons: RouteLessons;
}

export interface EarlierRuns {
  readonly count: number;
  readonly routes: readonly EarlierRoute[];
  /** The requests and faults of the trials in those runs. */
  readonly events: readonly Event[];
  /**
   * The time of the last saved event. The resumed run's clock continues from here, so one history can hold all runs.
   */
  readonly lastAt: Micros;
  readonly lastAttempt: number;
  /** With `--since`: the ids of the new calls that have run. */
  readonly ranCalls: readonly number[];
}

export interface ProgressLog {
  readonly earlier: EarlierRuns;
  /** Appends entries to the progress file. It returns once they are handed to the operating system. */
  append(entries: readonly ProgressEntry[]): void;
}

export interface Resumption {
  /** The command that continues this run. Absent for a target without a file. */
  readonly command: string | undefined;
  readonly notes: readonly string[];
  /** Opens the progress file. Each call discards what an earlier attempt of this same run has saved. */
  open(): ProgressLog;
}
