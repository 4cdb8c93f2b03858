// @module-tag toxiproxy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";

/** A cart holds two seats for 15 minutes. `LATE` says what the notice of a payment does with an expired cart. */
const SERVER = `import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const { LATE, SWEEPS, DATABASE_URL, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", () => {});
pool.on("connect", (client) => client.on("error", () => {}));
await pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists shows (id int primary key, stock int);
  create table if not exists carts (id serial primary key, status text default 'open', held_until timestamptz);
  create table if not exists payments (reference text primary key, cart_id int unique references carts, amount int);
  insert into shows values (1, 5000) on conflict do nothing\`);
async function atomic(work) {
  const client = await pool.connect();
  const sql = async (text, ...values) => (await client.query(text, values)).rows;
  try {
    await sql("begin");
    const result = await work(sql);
    await sql("commit");
    return result;
  } finally {
    await sql("rollback").finally(() => client.release());
  }
}
const take = (sql, seats) => sql("update shows set stock = stock - $1", seats);
async function sweep() {
  await atomic(async (sql) => {
    for (const _ of await sql("update carts set status = 'expired' where status = 'open' and held_until < now() returning id"))
      await take(sql, -2);
  });
}
if (SWEEPS) setInterval(sweep, 600_000);
const ROUTES = {
  async "/carts"(sql) {
    await take(sql, 2);
    return (await sql("insert into carts (held_until) values (now() + interval '15 minutes') returning id"))[0];
  },
  async "/webhooks/payments"(sql, { id, data }) {
    const [cart] = await sql("select status, held_until < now() as late from carts where id = $1 for update", data.cart_id);
    const [isNew] = await sql("insert into payments values ($1, $2, $3) on conflict do nothing returning 1", id, data.cart_id, data.amount);
    if (!isNew || (cart.late && LATE === "drops")) return {};
    if (cart.status === "expired" && LATE === "reserves") await take(sql, 2);
    await sql("update carts set status = 'paid' where id = $1", data.cart_id);
    return {};
  },
};
createServer(async (request, response) => {
  const route = ROUTES[request.url];
  const body = route ? await json(request).then((input) => atomic((sql) => route(sql, input))).catch(() => null) : {};
  response.writeHead(body ? 200 : 500, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(PORT, "127.0.0.1");`;

const SMOKE = `const post = (path, body) => fetch(process.env.IDEMPROOF_URL + path, { method: "POST",
  headers: { "content-type": "application/json" }, body: JSON.stringify(body) }).then((one) => one.json());
const { id } = await post("/carts", {});
await post("/webhooks/payments", { id: "evt_" + crypto.randomUUID(), type: "payment.succeeded", data: { cart_id: id, amount: 5400 } });`;

test.for([
  { LATE: "drops", SWEEPS: "", setting: "afterUndo", answer: "runs", words: "does not change carts.status" },
  { LATE: "revives", SWEEPS: "1", setting: "secondUse", answer: "once", words: "given back its part of shows" },
])(
  "a late notice that $LATE its cart asks, fails after the answer, and passes once repaired",
  {
    timeout: 400_000,
  },
  async ({ LATE, SWEEPS, setting, answer, words }) => {
    const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE });
    const run = async (LATE: string, answers: object, ...more: string[]) => {
      const env = { PORT: "${port}", DATABASE_URL: "${postgres}", LATE, SWEEPS };
      const start = { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 };
      const smoke = { command: "node smoke.mjs", environments: 1, routes: { "POST /carts": "allowed" }, ...answers };
      await writeFile(join(directory, "target.yaml"), JSON.stringify({ name: "carts", start, journeys: { smoke } }));
      const flags = "--quick --no-minimise --only same-fact --except race".split(" ");
      const { code, stdout, stderr } = await idemproof(["run", "target.yaml", ...flags, ...more], { directory });
      return { code, output: (stdout + stderr).replace(/\s+/g, " ") };
    };
    const asked = await run(LATE, {});
    expect(asked.code, asked.output).toBe(3);
    expect(asked.output).toContain(`${setting}.POST /webhooks/payments: ${answer}`);

    const answers = { [setting]: { "POST /webhooks/payments": answer } };
    const failed = await run(LATE, answers);
    expect(failed.code, failed.output).toBe(1);
    expect(failed.output).toContain(words);

    const repaired = await run("reserves", answers, "--update-routes");
    expect(repaired.code, repaired.output).toBe(0);
    if (SWEEPS)
      expect(await readFile(join(directory, "smoke.routes.yaml"), "utf8")).toContain("after a wait of an hour");
  },
);
