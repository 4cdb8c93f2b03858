/** What the scheduler knows about one kind of trial. */

import type { SituationId } from "../../model/run/scorecard.ts";
import type { Phase } from "./journey-route.ts";

export interface ListedPhase {
  readonly title: string;
  /** The scorecard column of this phase. A phase that runs no trial must give the reason with `run.noteGap`. */
  readonly situation: SituationId;
  readonly play: Phase;
  /** The phase's most telling trials, which come before the other trials of all cells. `true`: its first two. */
  readonly telling?: Phase | true;
  /** About how many plays the phase takes on a route, until the run has measured it. Default: a few with a key. */
  readonly plays?: number;
  /** The scenario ids by which `--only` and `--except` select this phase. A phase without ids always runs. */
  readonly scenarios?: readonly string[];
  /**
   * Runs the phase on every route. `--quick` skips the other phases for routes that write only logs or caches, and for
   * installers and sign-ins that need slow restarts.
   */
  readonly isBasic?: true;
  /**
   * Keeps the phase out of the parallel copies of the service.
   * Only the first environment has Toxiproxy, and only its trials feed the self-check.
   */
  readonly needsFirstEnvironment?: true;
  /** The phase shares its work among the routes, so it waits until all are known. */
  readonly needsAllRoutes?: true;
  /** After all routes have finished this phase, the run waits for delayed writes that its trials may have caused. */
  readonly awaitsLateWrites?: true;
  /** The phase also injects its faults into the route's job, so its cell must say if `--quick` leaves those out. */
  readonly hasFaultsInJob?: true;
  /** The phase restarts the service. It must run last, because a restart ends in-memory sessions. */
  readonly restarts?: true;
}
