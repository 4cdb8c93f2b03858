/** Kills a replica (SIGKILL), as a crash of its host does. Healing starts it again. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";

export const killReplica: Fault<StepOf<"kill-replica">> = {
  id: "kill-replica",

  async inject(_step, { controls: { kill, restart }, replica }) {
    if (kill === undefined || restart === undefined) {
      throw new Failure("usage", "only a service that Idemproof starts can be killed");
    }
    await kill(replica);
    return { heal: healedBy(() => restart(replica)) };
  },
};
