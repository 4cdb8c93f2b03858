/** Kills (SIGKILL) the replica or worker process that runs an operation's job. The process then restarts. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { killReplica } from "./kill-replica.ts";

export const killWorker: Fault<StepOf<"kill-worker">> = {
  id: "kill-worker",

  async inject(step, surroundings) {
    const { worker, controls } = surroundings;
    const { workers } = controls;
    if (worker === undefined || workers === undefined)
      return killReplica.inject({ ...step, fault: "kill-replica" }, surroundings);
    await workers.kill(worker);
    return { heal: healedBy(() => workers.untilBack(worker)) };
  },
};
