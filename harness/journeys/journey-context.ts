/** Everything that the run provides to the journeys engine, whose code calls this object `service`. */

import type { CellCount } from "../model/run/progress.ts";
import type { RouteGroup } from "../model/run/route-group.ts";
import type { RouteJudge } from "../model/run/route-judge.ts";
import type { ProgressLog } from "../model/run/saved-progress.ts";
import type { SuiteLinker } from "../model/run/suite-requests.ts";
import type { TrialIdentity } from "../model/run/trial-identity.ts";
import type { Workers } from "../model/run/workers.ts";
import type { ScenarioContext } from "../service/run-context.ts";

/** A load test runs only baselines, so it sets none of the optional fields. */
export interface JourneyContext extends ScenarioContext {
  /** True with `--quick`. */
  readonly isQuick?: boolean;
  readonly trialWatch?: RouteWatch | undefined;
  /** The questions that the trials may ask the judge. */
  readonly routeJudge?: RouteJudge;
  /** Loads the code in `recordings/` that links ids between requests when a test suite is replayed. */
  readonly loadSuiteLinker?: () => Promise<SuiteLinker>;
  /** The file to which journeys save their progress, and from which `--resume` reads it. Only `run` has such a file. */
  readonly progressLog?: ProgressLog | undefined;
  /** Starts the processes that share the routes of a journey. Only `run` has them. */
  readonly workers?: Workers | undefined;
  /** Runs `work` in an extra environment. Does nothing if the run cannot start one. */
  inAnotherEnvironment?(signal: AbortSignal, work: (service: JourneyContext) => Promise<void>): Promise<void>;
  /**
   * For `again --keep`: called while the stores hold the trial's final state. The checkpoints are kept until the
   * promise resolves.
   */
  readonly keep?: ((playAgain: () => Promise<void>) => Promise<void>) | undefined;
}

/** Reports progress and early failures while the trials run. */
export interface RouteWatch {
  /** True with `--bail`, where the first failure ends the run. */
  readonly bails: boolean;
  /** The end of `--budget`, by the clock of `performance.now`. */
  readonly endsAt?: number | undefined;
  /** Reports progress. If `phase` is given, the time from now on is attributed to it. */
  tell(progress: string, phase?: string): void;
  /** Sets the source of the cell count that later progress lines show. */
  countWith?(count: () => CellCount): void;
  /** Reports a confirmed failure. `tookMs` is the time that its last play has taken, if known. */
  fail(group: RouteGroup, tookMs?: number): void;
  /** Whether this failure may be new: the known failures lack it. Needs `--against`, or only known ones so far. */
  isUnknown?(route: string, trial: TrialIdentity & { columns?: string[] }, wrong: readonly string[]): boolean;
  /** Whether a reported failure of this route is missing from the known failures. */
  hasNewFailure?(route: string): boolean;
}
