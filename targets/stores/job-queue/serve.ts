/** An API that accepts payouts with 202. A retry gets the present state of its job. */
import { setTimeout as sleep } from "node:timers/promises";
import Fastify from "fastify";
import pg from "pg";
import { accept, createTables, find, type Payout } from "./jobs.ts";

const CALLERS = new Map([
  ["Bearer alice-token", "alice"],
  ["Bearer bob-token", "bob"],
]);
const WORK_EVERY_MS = 100;

const schema = {
  headers: {
    type: "object",
    required: ["idempotency-key"],
    properties: { "idempotency-key": { type: "string", pattern: "^[!-~]{1,255}$" } },
  },
  body: {
    type: "object",
    required: ["amount", "reference"],
    properties: { amount: { type: "integer", minimum: 1, maximum: 1_000_000 }, reference: { type: "string" } },
  },
};

/** `work`: one round of the worker that each replica has. */
export async function serve(work: (pool: pg.Pool) => Promise<void>): Promise<void> {
  const pool = new pg.Pool({ connectionString: process.env["DATABASE_URL"] });
  // The next query gets another connection.
  pool.on("error", console.error);
  await createTables(pool);
  const app = Fastify();
  app.get("/health", () => ({}));
  app.post<{ Body: Payout }>("/payouts", { schema }, async ({ headers, body }, reply) => {
    const caller = CALLERS.get(headers.authorization ?? "");
    if (caller === undefined) return reply.code(401).send({ error: "unknown caller" });
    const job = await accept(pool, caller, String(headers["idempotency-key"]), body);
    if (job.amount !== body.amount || job.reference !== body.reference) {
      return reply.code(422).send({ error: "the key belongs to another request" });
    }
    return reply.code(202).header("location", `/jobs/${job.id}`).send(job);
  });
  app.get<{ Params: { id: string } }>("/jobs/:id(^\\d{1,18}$)", async ({ headers, params }, reply) => {
    const job = await find(pool, CALLERS.get(headers.authorization ?? "") ?? "", params.id);
    return job ?? reply.code(404).send({ error: "unknown job" });
  });
  await app.listen({ port: Number(process.env["PORT"]), host: "127.0.0.1" });
  for (;;) {
    await work(pool).catch(console.error);
    await sleep(WORK_EVERY_MS);
  }
}
