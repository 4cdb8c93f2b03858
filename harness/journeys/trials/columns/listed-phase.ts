/** Describes one kind of trial (a "phase") to the scheduler. */

import type { SituationId } from "../../../model/run/scorecard.ts";
import type { Handler } from "../../plans/route-plans.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";

/** What is known about a route before any trial, from one run of its request without races or faults. */
export interface CleanFacts {
  readonly route: JourneyRoute;
  readonly isQuick: boolean;
  /** The request's statements and calls. Those of its background job are left out if another route tests that job. */
  readonly handler: Handler;
  readonly isOnce: boolean;
  readonly hasKey: boolean;
  readonly calls: number;
}

export interface ListedPhase {
  readonly title: string;
  /** The scorecard column of this phase. A phase that runs no trial must give the reason to `run.candidates`. */
  readonly situation: SituationId;
  readonly play: Phase;
  /**
   * Estimates how many trials this phase runs on a route. A fraction such as 0.1 means that about one route in ten gets
   * a trial. If the size is 0, the phase runs before all others, and only records why it has no trials.
   */
  readonly size: (clean: CleanFacts) => number;
  /**
   * The estimated cost of one trial, including its preparation, baselines, and waits.
   * The unit is one plain run of the request. The scheduler later measures the real cost.
   */
  readonly effort?: number;
  /** Whether this phase's likeliest trials run in a first round over all routes, before the remaining trials. */
  readonly hasOpening?: (clean: CleanFacts) => boolean;
  /** The phase runs last, because it needs the slow search for the states of objects, such as a paid order. */
  readonly searches?: true;
  /** The titles of the phases in other columns that must run first, because this phase needs their results. */
  readonly after?: readonly string[];
  /** The scenario ids by which `--only` and `--except` select this phase. A phase without ids always runs. */
  readonly scenarios?: readonly string[];
  /**
   * Runs the phase on every route. Without this flag, `--quick` skips the phase for routes that write only logs or
   * caches, and for installers and sign-ins that need slow restarts.
   */
  readonly isBasic?: true;
  /** Says for which routes the phase counts as `isBasic`. */
  readonly isBasicFor?: (route: JourneyRoute) => boolean;
  /**
   * Runs the phase only on the first copy of the service, and not on the parallel copies. Only the first copy has
   * Toxiproxy, and only its results are used when the run checks that it would notice a planted defect.
   */
  readonly needsFirstEnvironment?: true;
  /** The phase hands its trials to `extent.share`, so that parallel copies of the service can each run some. */
  readonly hasParts?: true;
  /**
   * True if the phase does not use its trials' results. A trial that needs a slow restart may then wait until the end.
   */
  readonly mayPostpone?: true;
  /** The phase divides its work among the routes, so it starts only when all routes are known. */
  readonly needsAllRoutes?: true;
  /** Before other work follows this phase, the run waits for delayed writes that its trials may have caused. */
  readonly awaitsLateWrites?: true;
  /**
   * The phase also tests the route's background job.
   * If several routes start the same job, `--quick` tests it on only one of them, and the others wait for that result.
   */
  readonly testsJob?: true;
  /** The phase restarts the service, so it runs late. If a restart may end user sessions, it runs after all others. */
  readonly restarts?: true;
}

/** The kinds of trials ("phases") in one column of the scorecard, and their priority. */
export interface CellList {
  /** How likely its trials find a defect that is worth fixing, compared with the other columns. */
  readonly worth: number;
  /**
   * The titles of simpler phases that run before this column, because their failure would also explain a failure here.
   * Until each of them has ended or failed, only this column's likeliest trials may run.
   */
  readonly follows?: readonly string[];
  readonly phases: readonly Omit<ListedPhase, "situation">[];
}
