// The code that all consumers here share. It takes messages from the queue `orders`, and acknowledges a message when
// `receive` has returned. A message that fails goes back to the queue, except one that cannot be read: it would fail
// every time.
import { createServer } from "node:http";
import { connect } from "amqplib";
import pg from "pg";

const QUEUE = "orders";
const PREFETCH = 10;

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists inbox (id text primary key, received_at timestamptz not null default now());
  create table if not exists orders (id bigint generated always as identity primary key, reference text, amount int);
  commit`;

export async function openPool() {
  const pool = new pg.Pool({
    connectionString: process.env.DATABASE_URL,
    // If this process is paused, the database ends its transaction, and the next delivery can continue.
    options: "-c idle_in_transaction_session_timeout=1000",
  });
  // A connection can end between two queries. The next query fails, or gets another connection.
  pool.on("connect", (client) => client.on("error", () => undefined));
  pool.on("error", () => undefined);
  await pool.query(TABLES);
  return pool;
}

export async function consume(receive) {
  const pool = await openPool();
  const connection = await connect(process.env.AMQP_URL, { noDelay: true });
  const channel = await connection.createChannel();
  await channel.assertQueue(QUEUE);
  await channel.prefetch(PREFETCH);
  await channel.consume(QUEUE, async (message) => {
    const order = parse(message.content.toString());
    if (order === null) return channel.reject(message, false);
    try {
      await receive(pool, { id: message.properties.messageId, ...order });
      channel.ack(message);
    } catch (error) {
      console.error(error);
      channel.nack(message);
    }
  });
  createServer((_, response) => response.end()).listen(Number(process.env.PORT), "127.0.0.1");
}

function parse(text) {
  try {
    return JSON.parse(text);
  } catch {
    return null;
  }
}

/** Runs the work in one transaction. */
export async function inTransaction(pool, work) {
  const client = await pool.connect();
  let failure;
  try {
    await client.query("begin");
    await work(client);
    await client.query("commit");
  } catch (error) {
    failure = error;
    throw error;
  } finally {
    // A connection with an error is closed, which also ends its transaction.
    client.release(failure);
  }
}
