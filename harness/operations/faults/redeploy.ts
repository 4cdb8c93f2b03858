/** Starts a replica again as another version of the target. Healing starts it as the first version. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { restarting } from "./restarting.ts";

export const redeploy: Fault<StepOf<"redeploy">> = {
  id: "redeploy",

  async inject(_step, { controls, replica }) {
    const { redeployed } = controls;
    if (redeployed === undefined) {
      throw new Failure("usage", "the target file describes no other version (start.redeploy)");
    }
    const { restartAs } = restarting(controls);
    await restartAs(replica, redeployed);
    return { isOver: true, heal: healedBy(() => restartAs(replica)) };
  },
};
