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
  /** The title of its phase. Absent for the search for a late write. */
  readonly phase?: string | undefined;
  /** The id of the part of that phase, if it belongs to one. */
  readonly part?: string | undefined;
  /** The id of the candidate or the part that it finishes, or the title of the phase. */
  readonly finishes?: string | undefined;
  /** What the phase needs to know about the finished candidate. */
  readonly result?: unknown;
  /** The parts of the finished phase. Other environments may have played some. */
  readonly needs?: readonly string[];
  /** A confirmed failure stays, even if its candidate was not finished. */
  readonly isFailure?: true;
  readonly trials: readonly RouteTrial[];
  readonly gaps: readonly CellGap[];
  readonly pairs: readonly PairResult[];
}

/** The checks of a route's key. Their evidence is in the attempts that each judged scenario has sent in its time. */
export interface SavedKeyChecks {
  readonly route: string;
  readonly key: RouteKey;
  readonly judged: readonly { readonly id: KeySituation; readonly from: Micros; readonly until: Micros }[];
  readonly skipped: readonly (readonly [KeySituation, string])[];
}

/** What the phases of a route have learned for later ones. */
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

/** Adds to what one environment has recorded about a route. */
export interface RouteEntry {
  readonly type: "route";
  readonly name: string;
  /** Tells the records of one run apart. */
  readonly record: number;
  /** Equal if the clean plays of two recordings agree. */
  readonly behaviour: string;
  /** This field and the next have only what differs from the record's previous entry. */
  readonly group: Partial<RouteGroup>;
  readonly facts: Partial<RouteFacts>;
  readonly newBaselines: readonly RouteTrial[];
  /** The positions of the baselines that the run has discarded, among all that the record has saved. */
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
  /** The oldest first. */
  readonly records: readonly EarlierRecord[];
  readonly lessons: RouteLessons;
}

export interface EarlierRuns {
  readonly count: number;
  readonly routes: readonly EarlierRoute[];
  /** The requests and faults of their trials. */
  readonly events: readonly Event[];
  /** The clock and the numbers of attempts go on from here, so that one history can hold all runs. */
  readonly lastAt: Micros;
  readonly lastAttempt: number;
  /** With `--since`: the ids of the new calls that have run. */
  readonly ranCalls: readonly number[];
}

export interface ProgressLog {
  readonly earlier: EarlierRuns;
  /** Returns once the operating system has the entries. */
  append(entries: readonly ProgressEntry[]): void;
}

export interface Resumption {
  /** The command that continues this run. Absent for a target without a file. */
  readonly command: string | undefined;
  readonly notes: readonly string[];
  /** Each call discards what an earlier try of this run has saved. */
  open(): ProgressLog;
}
