// The balance is in Redis, and is credited inside the transaction of the inbox. A rollback does not take the credit back.
import { once } from "node:events";
import { createClient } from "@redis/client";
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

const redis = createClient({ url: process.env.REDIS_URL, socket: { reconnectStrategy: 50 } });
redis.on("error", () => undefined);
void redis.connect();
await once(redis, "ready");

await serve((pool, { id, reference, amount }) =>
  inTransaction(pool, async (connection) => {
    const { rowCount } = await connection.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 0) return;
    await connection.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
    await redis.incrBy("balance:1", amount);
  }),
);
