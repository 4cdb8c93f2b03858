/**
 * A service with two webhooks that add points. The webhooks listed in `FORGETS` do not record the id of their event. If
 * `IDEMPROOF_URL` is set, this file runs the test of that service instead.
 */
import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from "pg";

const { IDEMPROOF_URL, DATABASE_URL, FORGETS = "", PORT } = process.env;
const TABLES = ["bonuses", "rewards"];

await (IDEMPROOF_URL === undefined ? serve() : sendEvents());

async function sendEvents(): Promise<void> {
  for (const table of TABLES) {
    const body = JSON.stringify({ id: `evt_${randomUUID()}`, type: "points.earned", amount: 5 });
    await fetch(`${IDEMPROOF_URL}/webhooks/${table}`, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body,
    });
  }
}

async function serve(): Promise<void> {
  const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", console.error);
  for (const table of TABLES)
    await pool.query(`select pg_advisory_xact_lock(1);
      create table if not exists ${table} (id serial primary key, event text unique, amount int)`);
  createServer(async (request, response) => {
    const table = TABLES.find((name) => request.url?.endsWith(name));
    try {
      if (table === undefined) return;
      const { id, amount } = (await json(request)) as { id: string; amount: number };
      await pool.query(`insert into ${table} (event, amount) values ($1, $2) on conflict do nothing`, [
        FORGETS.includes(table) ? null : id,
        amount,
      ]);
    } catch {
      response.statusCode = 500;
    } finally {
      response.end("{}");
    }
  }).listen(Number(PORT), "127.0.0.1");
}
