/** Describes one kind of trial (a "phase") to the scheduler. */

import type { SituationId } from "../../../model/run/scorecard.ts";
import type { Handler } from "../../plans/route-plans.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";

/** What is known about a route before any trial, from one run of its request without races or faults. */
export interface BaselineFacts {
  readonly route: JourneyRoute;
  readonly isQuick: boolean;
  /** The request's statements and calls, and those of its background job unless another route tests that job. */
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
   * Estimates how many trials this phase runs on a route. 0.1 means that about one route in ten gets a trial.
   * A phase of size 0 runs before all other phases, and only records why it has no trials.
   */
  readonly size: (baseline: BaselineFacts) => number;
  /**
   * The estimated cost of one trial, including its preparation, baselines, and waits.
   * The unit is one plain run of the request. The scheduler later measures the real cost.
   */
  readonly effort?: number;
  /** Whether this phase joins the first round over all routes, which plays the trials most likely to find a defect. */
  readonly hasOpening?: (baseline: BaselineFacts) => boolean;
  /** The phase runs last, because it needs the slow search for the states of objects, such as a paid order. */
  readonly searches?: true;
  /** The titles of the phases in other columns that must run first, because this phase needs their results. */
  readonly after?: readonly string[];
  /** The scenario ids by which `--only` and `--except` select this phase. A phase without ids always runs. */
  readonly scenarios?: readonly string[];
  /**
   * Runs the phase on every route. Without this flag, `--quick` skips the phase for routes that write only logs or
   * caches, and for installer and sign-in routes whose trials need slow restarts of the service.
   */
  readonly isBasic?: true;
  /** Says for which routes the phase counts as `isBasic`. */
  readonly isBasicFor?: (route: JourneyRoute) => boolean;
  /**
   * Runs the phase only on the first copy of the service, and not on the parallel copies. Only the first copy has
   * Toxiproxy. Also, Idemproof's self-check with a planted defect uses only that copy's results.
   */
  readonly needsFirstEnvironment?: true;
  /** The phase hands its trials to `extent.share`, so that parallel copies of the service can each run some. */
  readonly hasParts?: true;
  /**
   * True if the phase's code does not read the results of its trials.
   * The scheduler may then postpone the rerun that confirms a failure, if it needs a slow restart of the service.
   */
  readonly mayPostpone?: true;
  /** The phase divides its work among the routes, so it starts only when all routes are known. */
  readonly needsAllRoutes?: true;
  /** After this phase, the scheduler waits for delayed writes that the phase's trials may have caused. */
  readonly awaitsLateWrites?: true;
  /**
   * The phase also tests the route's background job. If several routes start the same job, `--quick` tests the job
   * through only one route. The other routes wait for that route's result.
   */
  readonly testsJob?: true;
  /** The phase restarts the service, so it is scheduled late, or last if a restart may sign the users out. */
  readonly restarts?: true;
}

/** The kinds of trials ("phases") in one column of the scorecard, and their priority. */
export interface CellList {
  /** How likely this column's trials are to find a defect that is worth fixing, compared with other columns. */
  readonly worth: number;
  /**
   * The titles of simpler phases that run first, because their failure would also explain a failure in this column.
   * Until each of those phases has ended or failed, this column runs only its trials that most often find a defect.
   */
  readonly follows?: readonly string[];
  readonly phases: readonly Omit<ListedPhase, "situation">[];
}
