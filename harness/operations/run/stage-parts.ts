/** The base of a `Stage`: everything needed to reach the target of one environment and to read its ground truth. */

import type { Journal } from "../../history/journal.ts";
import type { StageName } from "../../model/run/event.ts";
import type { LoadLimits } from "../../model/run/load.ts";
import type { Micros } from "../../model/target/operation.ts";
import type { Refusals } from "../../model/target/refusals/refusals.ts";
import type { Target } from "../../model/target/target.ts";
import type { RunningTarget } from "../../service/running-target.ts";
import type { GroundTruthProbe } from "../probes/ground-truth.ts";
import type { CallerSessions } from "./sending/caller-sessions.ts";
import type { OperationSetups } from "./sending/operation-setups.ts";
import type { SentNames } from "./sending/sent-names.ts";
import type { SetupRows } from "./sending/setup-rows.ts";

export interface StageParts {
  readonly name: StageName;
  readonly runId: string;
  readonly target: Target;
  readonly running: RunningTarget;
  readonly journal: Journal;
  readonly groundTruth: GroundTruthProbe;
  readonly secrets: readonly string[];
  readonly now: () => Micros;
  /** Aborts when the run must stop. */
  readonly signal: AbortSignal;
  /** How long to wait for a response. */
  readonly timeoutMs: number;
  readonly load?: LoadLimits;
  /** The idempotency keys sent so far. They select this run's rows in the `records` query. */
  readonly keys: SentNames;
  /** How the service says no. All environments of a target share it. */
  readonly refusals: Refusals;
  /** The callers' logins in this environment. */
  readonly sessions: CallerSessions;
  /** `setups` creates the data that operations need. `setupRows` separates that data from the operations' effects. */
  readonly setups: OperationSetups;
  readonly setupRows: SetupRows;
}
