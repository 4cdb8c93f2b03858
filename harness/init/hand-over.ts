/** The state that `init --run` passes to the run that follows, such as the already started service. */
import type { StartedService } from "../api/run/started-service.ts";
import { progressOn } from "../api/terminal/progress.ts";

export class HandOver implements AsyncDisposable {
  readonly reportDir: string;
  /** The progress display. The started service reports its restarts here, during both `init` and the run. */
  readonly progress = progressOn(process.stderr);
  /** Undefined if the run has to start the service itself. */
  started: StartedService | undefined;
  /** A start or a test failed in the full environment of a run, so `init` uses plain starts for its further tries. */
  hasFailed = false;
  /** True if `init` saved empty route snapshots, which the run has to fill. */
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
