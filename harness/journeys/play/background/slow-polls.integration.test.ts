import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

/**
 * A correct service, whose sweeper settles a stuck payment after 30 s. The sweeper starts with the first payment, so the
 * watch before the first request cannot see it.
 */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DB }).on("error", () => {});
await pool.query("create table if not exists payments (key text primary key, status text, due_at timestamptz)");
const sweep = () => pool.query("update payments set status = 'paid' where status = 'pending' and due_at < now()");
let sweeper;
async function pay(key) {
  sweeper ??= setInterval(() => sweep().catch(() => {}), 2900);
  const added = await pool.query("insert into payments values ($1, 'pending', now() + interval '30 s') on conflict do nothing", [key]);
  if (added.rowCount) await pool.query("update payments set status = 'paid' where key = $1", [key]);
  return (await pool.query("select status from payments where key = $1", [key])).rows[0].status === "paid" ? 200 : 503;
}
createServer(async ({ method, headers }, response) => {
  response.writeHead(method === "POST" ? await pay(headers["idempotency-key"]).catch(() => 500) : 200).end("{}");
}).listen(process.env.PORT, "127.0.0.1");`;

test("a service without the hook passes if a slow sweeper finishes its work", async () => {
  const env = { PORT: "${port}", DB: "${postgres}" };
  const directory = await temporaryFiles({
    "server.mjs": SERVER,
    "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/pay", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
    "target.yaml": JSON.stringify({
      name: "sweeper",
      start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1, lines: false },
      journeys: { smoke: { command: "node smoke.mjs" } },
    }),
  });
  const { code, stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", "each-write-refused"], {
    directory,
  });
  expect(code, stdout).toBe(0);
}, 120_000);
