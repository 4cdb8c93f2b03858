// A service in which to test an idempotency library. See docs/guides/libraries.md.
import { setTimeout as sleep } from "node:timers/promises";
import Fastify from "fastify";
import pg from "pg";
import { idempotency } from "./keys.mjs"; // the library under test

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on("error", console.error);
await pool.query(`
  select pg_advisory_xact_lock(1); -- two processes may start at once
  create table if not exists orders (id serial primary key, customer text, amount int)`);

const app = Fastify();
await idempotency(app, pool); // as the library's README says

app.get("/health", async () => "ok");
app.get("/orders", async () => (await pool.query("select * from orders")).rows);
app.post("/orders", async (request, reply) => {
  await sleep(20);
  const { rows } = await pool.query("insert into orders (customer, amount) values ($1, $2) returning *", [
    request.headers.authorization,
    request.body.amount,
  ]);
  return reply.code(201).send(rows[0]);
});

await app.listen({ host: "127.0.0.1", port: Number(process.env.PORT) });
