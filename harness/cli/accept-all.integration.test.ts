import { readFile, rm, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

/** This server stores a tip under its key. When the key is reused, it compares only the fields in COMPARES. */
const SERVER = `
const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB });
pool.on("error", () => {});
async function tip(request) {
  const [key, body] = [request.headers["idempotency-key"], await require("node:stream/consumers").json(request)];
  const { rows: [row] } = await pool.query(
    "insert into tips values ($1, $2, $3) on conflict (key) do update set key = $1 returning *", [key, body.amount, body.waiter]);
  return process.env.COMPARES.split(",").every((field) => row[field] === body[field]) ? 201 : 422;
}
pool.query("select pg_advisory_xact_lock(1); create table if not exists tips (key text primary key, amount int, waiter text)").then(() =>
  require("node:http").createServer(async (request, response) => {
    const status = request.method === "GET" ? 200 : await tip(request).catch(() => 503);
    response.writeHead(status, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/tips", {
  method: "POST",
  headers: { "content-type": "application/json", "idempotency-key": crypto.randomUUID() },
  body: JSON.stringify({ amount: 200, waiter: "kim" }),
});`;

const TARGET = `name: tips # stays
start:
  command: exec node server.cjs
  env: { PORT: "\${port}", DB: "\${postgres}", COMPARES: "\${env:COMPARES}" }
  ready: GET /health
journeys:
  smoke: { command: node smoke.mjs }
`;

test("after `accept all`, the same failure passes, and another one with the same harm fails", async () => {
  const directory = await temporaryFiles({ "server.cjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": TARGET });
  const command = (...args: string[]) => idemproof(args, { directory });
  const run = (COMPARES: string, ...more: string[]) =>
    idemproof(["run", "target.yaml", "--quick", ...more], { directory, env: { COMPARES } });

  const first = await run("waiter");
  expect(first.stdout, first.stderr).toMatch(/^to let a failure pass for now.* accept 1 known$/m);
  expect((await command("accept", "all")).stdout).toContain("POST /tips with its key with another amount");
  expect(await readFile(join(directory, "target.yaml"), "utf8")).toContain(`${TARGET}known: known.json`);
  const accepted = await command("check", "reports/latest");
  expect([accepted.code, accepted.stdout]).toEqual([0, expect.stringContaining(": 1 known to fail")]);

  const worse = await run("none", "--bail");
  expect([worse.code, worse.stdout]).toEqual([1, expect.stringMatching(/^new: .* another waiter/m)]);
  expect(worse.stdout).not.toMatch(/^new: .* another amount|accept 1 known/m);

  const known = () => readFile(join(directory, "known.json"), "utf8");
  await writeFile(join(directory, "known.json"), `// ask Ann\n${await known()}`);
  expect((await run("waiter,amount")).stdout).toContain("run `idemproof accept all`");
  expect((await command("accept", "all")).stdout).toMatch(/^removed, because it is fixed: .* another amount/m);
  expect(await known()).toMatch(/^\/\/ ask Ann\n.*"failures": \[\]/s);

  await rm(join(directory, "known.json"));
  expect(await run("waiter")).toMatchObject({ code: 2, stderr: expect.stringContaining("Restore the file") });
});
