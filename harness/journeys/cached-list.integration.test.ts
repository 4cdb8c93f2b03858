// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import type { Report } from "../report/report.ts";

/** Caches its list of free seats. Only the `constraint` can stop a second booking of a seat. */
const serverWith = (constraint: string) => `import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists seats (label text primary key);
  create table if not exists bookings (id uuid primary key, seat text ${constraint}, email text);
  insert into seats values ('A1'), ('A2') on conflict do nothing\`);
const free = "select label from seats where label not in (select seat from bookings) order by label";
let cached;
async function answer(request) {
  if (request.url === "/seats") return [200, (cached ??= (await pool.query(free)).rows)];
  if (request.method === "GET") return [200, {}];
  const { id, seat, email } = await json(request);
  await pool.query("insert into bookings values ($1, $2, $3) on conflict do nothing", [id, seat, email]);
  const { rows: [row] } = await pool.query("select * from bookings where id = $1", [id]);
  return row ? [201, row] : [409, {}];
}
createServer(async (request, response) => {
  const [status, body] = await answer(request).catch(() => [500, {}]);
  response.writeHead(status, { "content-type": "application/json" }).end(JSON.stringify(body));
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `const [{ label }] = await (await fetch(process.env.IDEMPROOF_URL + "/seats")).json();
await fetch(process.env.IDEMPROOF_URL + "/bookings", {
  method: "POST",
  headers: { "content-type": "application/json" },
  body: JSON.stringify({ id: crypto.randomUUID(), seat: label, email: "ann@example.com" }),
});`;

test.each([
  ["no tick if two flows book one seat", "", true],
  ["no doubt if the second flow is refused", "unique", false],
])("a cached list of free seats gives %s", async (_, constraint, hasDoubt) => {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const start = { command: "exec node server.mjs", env, ready: "GET /", sandbox: true };
  const target = JSON.stringify({ name: "seats", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const files = { "server.mjs": serverWith(constraint), "smoke.mjs": SMOKE, "target.yaml": target };
  const { stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", "race", "--json"], {
    directory: await temporaryFiles(files),
  });
  const { routes = [], invariants }: Report = JSON.parse(stdout);
  const races = routes.flatMap(({ cells = [] }) => cells).find(({ situation }) => situation === "races");
  expect(invariants.flatMap(({ violations }) => violations)).toEqual([]);
  expect(races?.reason?.includes("GET /seats, which may come from a cache") ?? false, races?.reason).toBe(hasDoubt);
});
