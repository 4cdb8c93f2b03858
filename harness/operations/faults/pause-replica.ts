/**
 * Stops a replica in the middle of its work, as a long garbage collection or a frozen host does. Healing continues it.
 */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const pauseReplica: Fault<StepOf<"pause-replica">> = {
  id: "pause-replica",

  async inject(_step, { controls: { pause, resume }, replica }) {
    if (pause === undefined || resume === undefined) {
      throw new Failure("usage", "only a service that Idemproof starts can be paused");
    }
    await pause(replica);
    return { heal: healedBy(() => resume(replica)) };
  },
};
