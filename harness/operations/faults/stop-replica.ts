/** Asks a replica to end (SIGTERM), as every deployment does. Healing starts it again. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { restarting } from "./restarting.ts";

export const stopReplica: Fault<StepOf<"stop-replica">> = {
  id: "stop-replica",

  async inject(_step, { controls, replica }) {
    const { stop, restartAs } = restarting(controls);
    await stop(replica);
    return { heal: healedBy(() => restartAs(replica)) };
  },
};
