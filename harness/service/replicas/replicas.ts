/**
 * Starts the replicas of the target. Many applications create missing tables or default rows at startup, and two that do
 * so at once may fail. So the others wait for the first one, unless the schema exists and its start is slow.
 */
import { Failure } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import { withTimeLimit } from "../../http/burst/time-limit.ts";
import type { Reaper } from "../process/reaper.ts";
import { failingTogether } from "../start/failing-together.ts";
import { type Replica, type ReplicaOptions, startReplica } from "./replica.ts";

/** The first replica keeps this lead, so that it has written its default rows when the others look for them. */
const HEAD_START_MS = 3_000;

interface Order {
  /** Whether a migration has run, or the stores come from an earlier start. */
  readonly hasSchema?: boolean;
  readonly onFirstReplica?: (first: Replica) => Promise<void>;
}

export async function startReplicas(
  reaper: Reaper,
  options: ReplicaOptions,
  { hasSchema = false, onFirstReplica }: Order = {},
): Promise<readonly [Replica, ...Replica[]]> {
  const numbers = Array.from({ length: options.start.replicas - 1 }, (_, index) => index + 1);
  const starting = startReplica(reaper, options, 0);
  const isSlow =
    hasSchema && numbers.length > 0 && (await withTimeLimit(Promise.allSettled([starting]), HEAD_START_MS)) === null;
  // The others may end because of the first one, so no retry blames the line hook for that.
  const { withRetry: _, ...plain } = options;
  const early = isSlow ? numbers.map((number) => startReplica(reaper, plain, number)) : [];
  const settled = Promise.allSettled(early);
  const first = await starting.catch(async (error: unknown) => {
    const hasOtherStarted = (await settled).some(({ status }) => status === "fulfilled");
    if (!hasOtherStarted || !hasEnded(error)) throw error;
    return startReplica(reaper, options, 0);
  });
  await onFirstReplica?.(first);
  const { signal, orFail } = failingTogether(options.signal);
  const startOther = (number: number): Promise<Replica> => {
    const inTurn = () => startReplica(reaper, { ...options, signal }, number);
    return (
      early[number - 1]?.catch((error: unknown) => (hasEnded(error) ? inTurn() : Promise.reject(error))) ?? inTurn()
    );
  };
  return [first, ...(await settleAll(numbers.map((number) => orFail(startOther(number)))))];
}

/** Whether the process has exited before it was ready, as after a conflict with another replica. */
function hasEnded(error: unknown): boolean {
  return error instanceof Failure && error.service?.at === "start" && !error.service.isLate;
}
