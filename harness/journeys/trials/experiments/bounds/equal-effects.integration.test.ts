// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";

/** `/tickets` books one row for each `count`. `/rooms` always books two, whatever the `floor`. */
const SERVER = `import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL }).on("error", () => {});
await pool.query("select pg_advisory_xact_lock(1); create table if not exists charges (id serial primary key, amount int)");
createServer(async (request, response) => {
  const { amount, count = 2 } = JSON.parse((await text(request)) || "{}");
  if (amount) await pool.query("insert into charges (amount) select $1 from generate_series(1, $2)", [amount, count]);
  response.end();
}).listen(process.env.PORT, "127.0.0.1");`;

const SMOKE = `const post = (path, body) =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json" } });
await post("/tickets", { amount: 1250, count: 2 });
await post("/rooms", { amount: 9900, floor: 2 });`;

test("a 2 in a request explains two equal bookings only if a 1 gives fewer", async () => {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
    ready: "GET /",
  };
  const smoke = { command: "node smoke.mjs", routes: { "POST /tickets": "allowed", "POST /rooms": "allowed" } };
  const target = JSON.stringify({ name: "equal", start, journeys: { smoke } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const { stdout } = await idemproof(["run", "target.yaml", "--quick", "--only", "same-fact", "--json"], { directory });
  expect([...new Set(stdout.match(/equalEffects\.POST \/\w+/g))]).toEqual(["equalEffects.POST /rooms"]);
});
