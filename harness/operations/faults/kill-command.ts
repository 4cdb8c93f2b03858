/** Kills the running command of an operation (SIGKILL), as a crash of its host does. The replicas go on. */
import { Failure } from "../../core/fail.ts";
import type { StepOf } from "../../model/run/fault.ts";
import type { Fault } from "../../model/run/injection.ts";

export const killCommand: Fault<StepOf<"kill-command">> = {
  id: "kill-command",

  async inject(_step, { controls: { killCommand: kill }, replica }) {
    if (kill === undefined) throw new Failure("usage", "only a service that Idemproof starts can have a command");
    const hasFired = await kill(replica);
    return { heal: async () => ({ hasFired }) };
  },
};
