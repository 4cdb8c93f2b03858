/** Starts the processes of the target: its replicas, and the processes that run beside them. */
import { join } from "node:path";
import { settleAll } from "../core/settle-all.ts";
import { withConfigFiles } from "./config-files.ts";
import { failingTogether } from "./failing-together.ts";
import type { KeptProcess, Reaper } from "./process/reaper.ts";
import { keepRunning } from "./process/supervised-process.ts";
import { type Replica, type ReplicaOptions, startReplica } from "./replica.ts";
import { targetCommand } from "./target-command.ts";

/** The first replica starts alone: many applications create tables or default rows when they find none. */
export async function startReplicas(
  reaper: Reaper,
  options: ReplicaOptions,
  beside = new Set<KeptProcess>(),
  onFirstReplica?: () => void,
): Promise<readonly [Replica, ...Replica[]]> {
  await startBeside(reaper, options, beside);
  const first = await startReplica(reaper, options, 0);
  onFirstReplica?.();
  const { signal, orFail } = failingTogether(options.signal);
  const others = Array.from({ length: options.start.replicas - 1 }, (_, index) =>
    orFail(startReplica(reaper, { ...options, signal }, index + 1)),
  );
  return [first, ...(await settleAll(others))];
}

/** These processes have no ready path. A replica may need them to become ready. */
async function startBeside(reaper: Reaper, options: ReplicaOptions, running: Set<KeptProcess>): Promise<void> {
  for (const [name, command] of Object.entries(options.start.beside)) {
    const names = await withConfigFiles(reaper, options.start, options.names);
    await keepRunning(reaper, targetCommand(options, command, names, join(options.logs, `${name}.log`)), running);
  }
}
