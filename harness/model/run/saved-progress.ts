/** What a run of journeys saves as it goes, so that `--resume` can continue it. It contains no secrets. */

import type { Micros } from "../target/operation.ts";
import type { Event } from "./event.ts";
import type { KeySituation, RouteKey } from "./key-checks.ts";
import type { PairResult } from "./rivals.ts";
import type { RouteFacts } from "./route-facts.ts";
import type { RouteGroup, RouteTrial } from "./route-group.ts";
import type { CellGap } from "./scorecard.ts";

/** One unit of saved progress: the results that a route has gained since its previous milestone. */
export interface Milestone {
  /** The title of the phase that produced these results. Absent if they come from the search for delayed writes. */
  readonly phase?: string | undefined;
  /** The id of the part of the phase to which the milestone belongs, if any. */
  readonly part?: string | undefined;
  /** What the milestone finishes: the id of a candidate or a part, or the title of a phase. */
  readonly finishes?: string | undefined;
  /** The saved result of the finished candidate, which its phase needs in a resumed run. */
  readonly result?: unknown;
  /**
   * If this milestone finishes a phase: the ids of the phase's parts. The phase counts as finished only if all of them
   * are saved too, because other environments may have played some of them.
   */
  readonly needs?: readonly string[];
  /**
   * True if the milestone holds a confirmed failure. A resumed run keeps it even if the work around it was unfinished.
   */
  readonly isFailure?: true;
  readonly trials: readonly RouteTrial[];
  readonly gaps: readonly CellGap[];
  readonly pairs: readonly PairResult[];
}

/**
 * The saved checks of a route's idempotency key. To judge a check again, a resumed run uses the saved requests that
 * were sent between its `from` and `until`.
 */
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
  /** The titles of the phases whose opening (the trials most likely to find a defect) has run. */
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
  /** Identifies the record (one environment's results for one route) that this entry extends. Unique within one run. */
  readonly record: number;
  /**
   * A hash of how the route behaves without faults. If it differs in a resumed run, the saved passes are not reused.
   */
  readonly behaviour: string;
  /**
   * The route's data. `group` and `facts` contain only the fields that have changed since the record's previous entry.
   */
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
  /** With `--since`: the ids of the newly added function calls in the service's code that have run. */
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
  /**
   * Opens the progress file. If this run starts over and calls it again, it discards what this run has saved so far.
   */
  open(): ProgressLog;
}
