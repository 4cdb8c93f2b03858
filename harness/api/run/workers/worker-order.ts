/** All that a worker process gets from the main process. It reads no target file and no command line itself. */

import type { RunFacts } from "../../../model/run/event.ts";
import type { RouteChoice } from "../../../model/run/route-choice.ts";
import type { EarlierRuns } from "../../../model/run/saved-progress.ts";
import type { KeptSecrets } from "../../../model/target/secrets.ts";
import type { WatchedCall } from "../../../model/target/selection.ts";
import type { Target } from "../../../model/target/target.ts";
import type { EnvironmentsOptions } from "../../../operations/run/environments.ts";
import type { Prepared } from "../../../service/start/preparation.ts";
import type { WatchChoices } from "../failure-watch.ts";
import type { Numbering } from "../stages.ts";

export interface WorkerOptions extends Pick<EnvironmentsOptions, "size" | "backends" | "directory"> {
  readonly timeoutMs: number;
}

export interface WorkerOrder {
  /** The target without its functions, which cannot be sent to another process. */
  readonly target: Omit<Target, "since" | "sources" | "texts" | "routesInCode">;
  readonly environmentSecrets: KeptSecrets;
  /** With `--since`: the calls that were added to the service's code. The worker reports which of them run. */
  readonly newCalls: readonly WatchedCall[] | undefined;
  readonly chosen: RouteChoice;
  readonly options: WorkerOptions;
  readonly prepared: Prepared;
  readonly numbering: Numbering;
  /** The path of the run's history, to which the paths of logs are relative. */
  readonly history: string;
  readonly run: RunFacts;
  readonly watch: WatchChoices;
  /** What earlier runs have saved about the routes of this worker. */
  readonly earlier: EarlierRuns;
  /** The time until `--budget` ends the run. */
  readonly leftMs: number | undefined;
}

export type ToWorker = WorkerOrder | "stop";
