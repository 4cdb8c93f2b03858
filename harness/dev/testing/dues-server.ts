/**
 * A test service that stores amounts that are due. With an argument, it runs as the scheduled command that pays them.
 * `locked` is correct, and `unguarded` uses neither a lock nor a transaction.
 */
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from "pg";

const TABLES = `
  begin;
  select pg_advisory_xact_lock(1);
  create table if not exists dues (id serial primary key, note text, amount int, state text default 'due');
  create table if not exists payouts (id serial primary key, note text, amount int);
  commit`;

const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
const [behaviour] = process.argv.slice(2);

if (behaviour === undefined) {
  await pool.query(TABLES);
  createServer(async (request, response) => {
    if (request.method === "POST") {
      const { note, amount } = JSON.parse(await text(request));
      await pool.query("insert into dues (note, amount) values ($1, $2)", [note, amount]);
    }
    response.end("{}");
  }).listen(Number(process.env["PORT"]), "127.0.0.1");
} else {
  const isLocked = behaviour === "locked";
  const client = await pool.connect();
  if (isLocked) await client.query("begin");
  const { rows } = await client.query(
    `select * from dues where state = 'due' order by id ${isLocked ? "for update skip locked" : ""}`,
  );
  for (const { id, note, amount } of rows) {
    await client.query("insert into payouts (note, amount) values ($1, $2)", [note, amount]);
    await client.query("update dues set state = 'paid' where id = $1", [id]);
  }
  if (isLocked) await client.query("commit");
  client.release();
  await pool.end();
}
