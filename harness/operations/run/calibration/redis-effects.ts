/** Finds out whether Redis is the database of the service, and not only the store of its keys. */
import { isInRedis, type SampleWrite } from "../../../model/run/writes.ts";
import type { Stage } from "../stage.ts";

/** Whether every operation has its effects only in Redis. If Redis then loses the keys, it also loses their effects. */
export async function hasOnlyRedisEffects({ running, state, target }: Stage): Promise<boolean> {
  if (state.tables === undefined || !Object.values(running.databases).some((url) => url.startsWith("redis")))
    return false;
  for (const name of Object.keys(target.file.operations)) {
    const writes = (await state.tables.samplesOf(name)).flatMap((sample) => sample.writes);
    const isAllThere = writes.every(isInRedis) && hasEffect(writes, target.file.tables?.count ?? []);
    if (!isAllThere || running.dependencies?.plans.of(name)?.sites.length) return false;
  }
  return true;
}

/**
 * Whether a write is an effect. An effect is permanent, and has the operation's amount or id, or is written in addition
 * to the key record.
 */
export function hasEffect(writes: readonly SampleWrite[], counted: readonly string[]): boolean {
  const hasKeyRecord = writes.some(({ traits }) => traits.includes("key"));
  return writes.some(({ table, isTemporary, deleted, traits }) => {
    if (counted.some((name) => name.startsWith(table))) return true;
    const isBesideKey = hasKeyRecord && traits.includes("named") && !traits.includes("key");
    const isResult = isBesideKey || traits.includes("amount") || traits.includes("in-response");
    return isResult && !isTemporary && deleted === undefined;
  });
}
