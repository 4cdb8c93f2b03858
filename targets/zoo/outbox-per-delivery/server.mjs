// The inbox prevents a second payment, but the receipt is put into the outbox outside that condition. So each
// redelivery sends another mail. No query names the outbox, and a relay empties it: only the change stream shows the
// defect.
import pg from "pg";
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

const OUTBOX = `
  begin;
  select pg_advisory_xact_lock(2);
  create table if not exists outbox (id bigint generated always as identity primary key, topic text, payload jsonb);
  commit`;
const RELAY_EVERY_MS = 200;

const relay = new pg.Pool({ connectionString: process.env.DATABASE_URL, max: 1 });
relay.on("connect", (client) => client.on("error", () => undefined));
relay.on("error", () => undefined);
await relay.query(OUTBOX);
setInterval(() => relay.query("delete from outbox").catch(console.error), RELAY_EVERY_MS);

await serve((pool, { id, reference, amount }) =>
  inTransaction(pool, async (connection) => {
    const { rowCount } = await connection.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 1) {
      await connection.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
    }
    await connection.query("insert into outbox (topic, payload) values ('receipt', $1)", [{ reference, amount }]);
  }),
);
