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
  /** If the phase is split into parts: the id of the part that produced these results. */
  readonly part?: string | undefined;
  /** The work that is finished with these results: the id of a trial or of a part of a phase, or a phase's title. */
  readonly finishes?: string | undefined;
  /** The result of the finished trial. A resumed run returns it to the phase instead of playing the trial again. */
  readonly result?: unknown;
  /**
   * If this milestone finishes a phase: the ids of the phase's parts. The phase counts as finished only if all of them
   * are saved too, because other environments may have played some of them.
   */
  readonly needs?: readonly string[];
  /** True if these results include a confirmed failure. A resumed run keeps them even if their phase was unfinished. */
  readonly isFailure?: true;
  readonly trials: readonly RouteTrial[];
  readonly gaps: readonly CellGap[];
  readonly pairs: readonly PairResult[];
}

/**
 * The saved checks of a route's idempotency key. Each check has a time span (`from`, `until`). A resumed run judges the
 * check again from the saved requests of that span.
 */
export interface SavedKeyChecks {
  readonly route: string;
  readonly key: RouteKey;
  readonly judged: readonly { readonly id: KeySituation; readonly from: Micros; readonly until: Micros }[];
  readonly skipped: readonly (readonly [KeySituation, string])[];
}

/** The facts that a route's finished phases have learned, and that its later phases need. */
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

/** An entry of the progress file. It adds to the results that one environment has saved for a route. */
export interface RouteEntry {
  readonly type: "route";
  readonly name: string;
  /** Entries with the same number hold the results of one environment for one route. It is unique within one run. */
  readonly record: number;
  /**
   * A hash of how the route behaves without faults. If it differs in a resumed run, the saved passes are not reused.
   */
  readonly behaviour: string;
  /**
   * The route's data. `group` and `facts` hold only the fields that changed since the last entry with the same
   * `record`.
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
  /** The finished work (single trials, parts of a phase, or whole phases), each with its result. */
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
  /** The requests and faults of the trials in the earlier runs. */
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
  /** What the report says about the earlier runs. */
  readonly notes?: readonly string[];
  /** Appends entries to the progress file. It returns once the operating system has received them. */
  append(entries: readonly ProgressEntry[]): void;
}

export interface Resumption {
  /** The command that continues this run. Absent if the run was not started from a target file. */
  readonly command: string | undefined;
  /**
   * Compares the inputs with those of the last run, and opens the progress file. Call it when the service is up, with
   * the digests of its images, and the `Date.now()` at which `start.install` has ended. A second call, made when the
   * run starts over, discards what this run has saved so far. Returns undefined if the inputs cannot be compared.
   */
  open(images?: Readonly<Record<string, string>>, installedMs?: number): ProgressLog | undefined;
}
