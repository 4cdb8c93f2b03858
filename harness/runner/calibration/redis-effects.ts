/** Finds out whether Redis is the database of the service, and not only the store of its keys. */
import { isInRedis, type SampleWrite } from "../../model/run/writes.ts";
import type { Stage } from "../stage.ts";

/** True: each operation has its effect in Redis, and none elsewhere. A loss of keys then takes their effects along. */
export async function hasOnlyRedisEffects({ target, running, state }: Stage): Promise<boolean> {
  if (state.tables === undefined || !Object.values(running.databases).some((url) => url.startsWith("redis")))
    return false;
  const counted = target.file.tables?.count ?? [];
  const isEffect = ({ table, isTemporary, deleted, traits }: SampleWrite): boolean =>
    counted.some((name) => name.startsWith(table)) ||
    (!isTemporary && deleted === undefined && (traits.includes("amount") || traits.includes("in-response")));
  for (const name of Object.keys(target.file.operations)) {
    const writes = (await state.tables.samplesOf(name)).flatMap((sample) => sample.writes);
    const isAllThere = writes.some(isEffect) && writes.every(isInRedis);
    if (!isAllThere || running.dependencies?.plans.of(name)?.sites.length) return false;
  }
  return true;
}
