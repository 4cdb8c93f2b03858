// The inbox prevents a second payment, but every delivery reduces the stock before it checks the inbox.
import pg from "pg";
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

const STOCK = `
  begin;
  select pg_advisory_xact_lock(2);
  create table if not exists stock_moves (reference text, change int);
  commit`;

const client = new pg.Client({ connectionString: process.env.DATABASE_URL });
await client.connect();
await client.query(STOCK);
await client.end();

await serve((pool, { id, reference, amount }) =>
  inTransaction(pool, async (connection) => {
    await connection.query("insert into stock_moves (reference, change) values ($1, -1)", [reference]);
    const { rowCount } = await connection.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 0) return;
    await connection.query("insert into payments (reference, amount) values ($1, $2)", [reference, amount]);
  }),
);
