/** What the code that runs interleavings gets from the scenario around it. */
import type { Completion } from "../../burst/burst.ts";
import type { InterleavingFault } from "../../model/run/fault.ts";
import type { AttemptPlan } from "../../model/run/scenario.ts";
import type { BuiltAttempt } from "../sending/attempt-builder.ts";
import type { Stage } from "../stage.ts";

export interface InterleavingTools {
  readonly stage: Stage;
  readonly scenario: string;
  /** Runs the `setup` of operations. No statement may be held meanwhile. */
  readonly prepare: (plans: readonly AttemptPlan[]) => Promise<void>;
  readonly build: (plan: AttemptPlan) => BuiltAttempt;
  readonly send: (built: BuiltAttempt) => Promise<Completion | undefined>;
  /** Does work that cuts connections of the target. */
  readonly whileCutting: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Records what an interleaving did to a request, as a fault at its operation. */
  readonly recordFault: (fault: InterleavingFault, built: BuiltAttempt, from: number) => void;
}
