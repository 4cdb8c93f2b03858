/** The functions that a scenario provides to the code that runs interleavings. */
import type { Completion } from "../../../http/burst/burst.ts";
import type { InterleavingFault } from "../../../model/run/fault.ts";
import type { AttemptPlan } from "../../../model/run/scenario.ts";
import type { BuiltAttempt } from "../../../service/sending/built-attempt.ts";
import type { Stage } from "../stage.ts";

export interface InterleavingTools {
  readonly stage: Stage;
  readonly scenario: string;
  /** Runs the `setup` of operations. Do not call it while the store proxy holds statements. */
  readonly prepare: (plans: readonly AttemptPlan[]) => Promise<void>;
  readonly build: (plan: AttemptPlan) => BuiltAttempt;
  readonly send: (built: BuiltAttempt) => Promise<Completion | undefined>;
  /** Runs `work`, which cuts connections of the target. A fault counts as active for that time. */
  readonly whileCutting: <Result>(work: () => Promise<Result>) => Promise<Result>;
  /** Records in the history that an interleaving disturbed a request, as a fault of that request's operation. */
  readonly recordFault: (fault: InterleavingFault, built: BuiltAttempt, from: number) => void;
}
