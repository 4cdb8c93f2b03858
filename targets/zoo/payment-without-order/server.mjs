// The id of the message commits with the payment, and the order follows in a statement of its own. If that fails, the
// redelivery finds the id and does nothing. The query of the target file sees one payment, as it should be.
import pg from "pg";
import { inTransaction, serve } from "../../stores/inbox-webhook/receiver.mjs";

const ORDERS = `
  begin;
  select pg_advisory_xact_lock(2);
  create table if not exists orders (id bigint generated always as identity primary key, payment_id bigint);
  commit`;

const client = new pg.Client({ connectionString: process.env.DATABASE_URL });
await client.connect();
await client.query(ORDERS);
await client.end();

await serve(async (pool, { id, reference, amount }) => {
  const payment = await inTransaction(pool, async (connection) => {
    const { rowCount } = await connection.query("insert into inbox (id) values ($1) on conflict do nothing", [id]);
    if (rowCount === 0) return null;
    const insert = "insert into payments (reference, amount) values ($1, $2) returning id";
    return (await connection.query(insert, [reference, amount])).rows[0];
  });
  if (payment !== null) await pool.query("insert into orders (payment_id) values ($1)", [payment.id]);
});
