/** Starts the replicas of the target. */
import { settleAll } from "../../core/settle-all.ts";
import type { Reaper } from "../process/reaper.ts";
import { failingTogether } from "../start/failing-together.ts";
import { type Replica, type ReplicaOptions, startReplica } from "./replica.ts";

/**
 * Starts the first replica before the others, because many applications create missing tables or default rows at
 * startup.
 */
export async function startReplicas(
  reaper: Reaper,
  options: ReplicaOptions,
  onFirstReplica?: (first: Replica) => Promise<void>,
): Promise<readonly [Replica, ...Replica[]]> {
  const first = await startReplica(reaper, options, 0);
  await onFirstReplica?.(first);
  const { signal, orFail } = failingTogether(options.signal);
  const others = Array.from({ length: options.start.replicas - 1 }, (_, index) =>
    orFail(startReplica(reaper, { ...options, signal }, index + 1)),
  );
  return [first, ...(await settleAll(others))];
}
