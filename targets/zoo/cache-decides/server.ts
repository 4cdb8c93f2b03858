/**
 * Defect: the cache decides whether a key is new. A key that Redis does not know is treated as new, and its record in
 * PostgreSQL is replaced. When Redis has removed the key early, a retry executes again.
 *
 * In the wild: a cache is put in front of the table of keys "to save a query", and the query is then left out for keys
 * that the cache does not know.
 *
 * Why it looks right: as long as Redis keeps its keys, every promise is kept, even in races, because `SET NX` lets one
 * request win.
 */
import { once } from "node:events";
import { claimKey } from "../../reference/idempotency/claim.ts";
import { serve } from "../../reference/serve.ts";
import { settingsOf } from "../../reference/settings.ts";
import { openRedis } from "../../stores/redis/connect.ts";
import { fastPath } from "../../stores/redis-before-postgres/steps.ts";

const { retentionMs } = settingsOf(process.env);
const redis = openRedis(process.env["REDIS_URL"] ?? "");
await once(redis, "ready");
const steps = fastPath(redis, retentionMs);

await serve(
  {
    ...steps,
    async claim(pool, identity, requestHash, durations) {
      const name = `known:${JSON.stringify(identity)}`;
      const expiration = { type: "PX", value: retentionMs } as const;
      const isNew = (await redis.set(name, "", { condition: "NX", expiration })) !== null;
      if (isNew) {
        await pool.query("delete from idempotency_keys where scope = $1 and key = $2", [identity.scope, identity.key]);
      }
      return steps.claim?.(pool, identity, requestHash, durations) ?? claimKey(pool, identity, requestHash, durations);
    },
  },
  () => redis.close(),
);
