/**
 * Defect: the claim gets its expiry in a second command. A process that ends between the two leaves a claim without an
 * end, and the key is refused permanently.
 *
 * In the wild: `SETNX` and then `EXPIRE`, as tutorials from before Redis 2.6.12 show it. `SET` with `NX` and `PX` does both
 * at once.
 *
 * Why it looks right: the two commands are a fraction of a millisecond apart.
 */
import { failpoint } from "../../reference/failpoints.ts";
import { serveRedis } from "../../stores/redis-expiry/serve-redis.ts";

await serveRedis(async (redis, name, text, leaseMs) => {
  const isClaimed = (await redis.set(name, text, { condition: "NX" })) !== null;
  await failpoint("claimed");
  if (isClaimed) await redis.pExpire(name, leaseMs);
  return isClaimed;
});
