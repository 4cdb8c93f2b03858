/** What `init --run` passes on to its run. */
import type { StartedService } from "../api/run/started-service.ts";
import { progressOn } from "../terminal/progress.ts";

export class HandOver implements AsyncDisposable {
  readonly reportDir: string;
  /** The started service reports its restarts here, also during the run. */
  readonly progress = progressOn(process.stderr);
  /** Undefined if the run has to start the service itself. */
  started: StartedService | undefined;
  /** A start or a test failed in the full environment of a run, so `init` uses plain starts for its further tries. */
  hasFailed = false;
  /** The run has to fill the snapshots of the journeys. */
  lacksSnapshots = false;
  /** Names the values that `init` has made up, in case the service refuses the first requests of the run. */
  madeUpText = "";

  constructor(reportDir: string) {
    this.reportDir = reportDir;
  }

  async stop(): Promise<void> {
    await this.started?.[Symbol.asyncDispose]();
    this.started = undefined;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
