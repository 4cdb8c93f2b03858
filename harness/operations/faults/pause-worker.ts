/** Freezes the process that runs an operation's job, so that its lease expires unnoticed. */
import type { StepOf } from "../../model/run/fault.ts";
import { type Fault, healedBy } from "../../model/run/injection.ts";
import { pauseReplica } from "./pause-replica.ts";

export const pauseWorker: Fault<StepOf<"pause-worker">> = {
  id: "pause-worker",

  async inject(step, surroundings) {
    const { worker, controls } = surroundings;
    const { workers } = controls;
    if (worker === undefined || workers === undefined)
      return pauseReplica.inject({ ...step, fault: "pause-replica" }, surroundings);
    await workers.pause(worker);
    return { heal: healedBy(() => workers.resume(worker)) };
  },
};
