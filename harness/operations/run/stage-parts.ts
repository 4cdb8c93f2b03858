/** The base of a `Stage`: everything needed to reach the target of one environment and to read its ground truth. */

import type { StageName } from "../../model/run/event.ts";
import type { LoadLimits } from "../../model/run/load.ts";
import type { RunContext } from "../../service/run-context.ts";
import type { GroundTruthProbe } from "../probes/ground-truth.ts";
import type { CallerSessions } from "./sending/caller-sessions.ts";
import type { OperationSetups } from "./sending/operation-setups.ts";
import type { SentNames } from "./sending/sent-names.ts";
import type { SetupRows } from "./sending/setup-rows.ts";

export interface StageParts extends Omit<RunContext, "state"> {
  readonly name: StageName;
  readonly runId: string;
  readonly groundTruth: GroundTruthProbe;
  readonly load?: LoadLimits;
  /** The idempotency keys sent so far. They select this run's rows in the `records` query. */
  readonly keys: SentNames;
  /** The callers' logins in this environment. */
  readonly sessions: CallerSessions;
  /** `setups` creates the data that operations need. `setupRows` separates that data from the operations' effects. */
  readonly setups: OperationSetups;
  readonly setupRows: SetupRows;
}
