/** Describes one kind of trial (a "phase") to the scheduler. */

import type { SituationId } from "../../../model/run/scorecard.ts";
import type { Handler } from "../../plans/route-plans.ts";
import type { JourneyRoute, Phase } from "../journey-route.ts";

/** What the clean play of a route shows before any trial. */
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
   * Estimates how many trials the phase has on a route. A fraction such as 0.1 means that few such routes get one.
   * A phase of size 0 runs before all trials, and only records why it has none.
   */
  readonly size: (clean: CleanFacts) => number;
  /**
   * Estimates the cost of one trial in plays, with setups, baselines, and waits. The run later measures the real cost.
   */
  readonly effort?: number;
  /** Whether the phase has an opening: its likeliest trials, which run before the other phases of all routes. */
  readonly hasOpening?: (clean: CleanFacts) => boolean;
  /** The phase needs the slow search of object states, so it runs last. */
  readonly searches?: true;
  /** The titles of phases in other cells whose results it needs. */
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
   * Keeps the phase out of the parallel copies of the service.
   * Only the first environment has Toxiproxy, and only its facts and trials feed the self-check.
   */
  readonly needsFirstEnvironment?: true;
  /** The phase passes its parts to `extent.share`, so several environments can work on it. */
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
   * The phase also tests the route's job.
   * If `--quick` tests that job on another route, this route waits for the result.
   */
  readonly testsJob?: true;
  /** The phase restarts the service, so it runs late. If a restart may end user sessions, it runs after all others. */
  readonly restarts?: true;
}

/** The list of one column of the scorecard. */
export interface CellList {
  /** How likely its trials find a defect that is worth fixing, compared with the other columns. */
  readonly worth: number;
  /**
   * The titles of simpler phases whose failure would also explain a failure in this column.
   * Only this column's likeliest trials run before each of those phases has ended or failed.
   */
  readonly follows?: readonly string[];
  readonly phases: readonly Omit<ListedPhase, "situation">[];
}
