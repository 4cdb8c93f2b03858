import { readFile, writeFile } from "node:fs/promises";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { runSummarySchema } from "../report/run-summary-schema.ts";

/** The file `mode` says when it stores its key, and whether it has a rate limit. Only `atomic` requires a key. */
const SERVER = `
const pool = new (require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))}).Pool)({ connectionString: process.env.DB });
pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
const mode = require("node:fs").readFileSync("mode", "utf8");
const CLAIM = "insert into idempotency_keys values ($1) on conflict do nothing returning 1";
let blockedUntil = 0;
async function tip(key, { amount }) {
  if (Date.now() < blockedUntil) return 429;
  if (!key) return mode === "atomic" ? 400 : 201;
  const pay = () => pool.query("insert into tips (amount) values ($1)", [amount]);
  if (mode === "atomic") await pool.query("insert into tips (key, amount) values ($1, $2) on conflict do nothing", [key, amount]);
  else if (mode === "key-first") (await pool.query(CLAIM, [key])).rowCount && (await pay());
  else if (!(await pool.query("select 1 from idempotency_keys where key = $1", [key])).rowCount) {
    await pay();
    await pool.query(CLAIM, [key]).catch((error) => {
      if (mode === "limited" && error.code === "53100") blockedUntil = Date.now() + Number(process.env.RATE_LIMIT_MS ?? 600000);
      throw error;
    });
  }
  return 201;
}
pool.query("select pg_advisory_xact_lock(1); create table if not exists idempotency_keys (key text primary key);" +
  "create table if not exists tips (id serial primary key, key text unique, amount int)").then(() =>
  require("node:http").createServer(async (request, response) => {
    const status = request.method === "GET" ? 200 : await require("node:stream/consumers").json(request)
      .then((body) => tip(request.headers["idempotency-key"], body)).catch(() => 503);
    response.writeHead(status, { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/tips", {
  method: "POST",
  headers: { "content-type": "application/json", "idempotency-key": crypto.randomUUID() },
  body: JSON.stringify({ amount: 200 }),
});`;

const TARGET = `name: tips
contract: { extends: strict }
start: { command: exec node server.cjs, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /health, replicas: 1 }
journeys: { smoke: { command: node smoke.mjs } }
`;

const RUN = ["run", "target.yaml", "--quick", "--only", "each-reply-lost,missing-key"];

async function failedProject() {
  const directory = await temporaryFiles({ "server.cjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": TARGET });
  const inMode = async (mode: string, ...args: string[]) => {
    await writeFile(join(directory, "mode"), mode);
    const { code, stdout, stderr } = await idemproof(args, { directory });
    return {
      code,
      stdout,
      directory,
      output: stdout + stderr,
      recordings: stderr.match(/^recording smoke$/gm)?.length,
    };
  };
  const { code, output } = await inMode("key-last", ...RUN);
  expect(code, output).toBe(1);
  expect(output).toMatch(/^ +check +.* again$/m);
  return inMode;
}

test("`again` records once, and tells a defect that has moved from a repair that removes the breakpoint", async () => {
  const inMode = await failedProject();
  const moved = await inMode("key-first", "again");
  expect(moved, moved.output).toMatchObject({ code: 1, recordings: 1 });
  expect(moved.output).toMatch(/^x FAILS IN ANOTHER WAY .*at a write to tips.*^x STILL FAILS .*trial: missing-key/ms);
  // A user may answer a question before the repair.
  await writeFile(join(moved.directory, "target.yaml"), `${TARGET}journeys.smoke.routes.POST /tips: once\n`);
  const repaired = await inMode("atomic", "again", "--json");
  expect(repaired, repaired.output).toMatchObject({ code: 0, recordings: 1 });
  const { findings } = runSummarySchema.parse(
    JSON.parse(await readFile(join(repaired.directory, "reports/latest/summary.json"), "utf8")),
  );
  expect(runSummarySchema.parse(JSON.parse(repaired.stdout))).toMatchObject({
    passed: true,
    findings: findings.map(({ id }) => ({ id, state: "fixed" })),
  });
  expect((await inMode("atomic", "accept", "all")).output).toMatch(/nothing was saved.*found it fixed/s);
}, 300_000);

test("`again` takes the number of a failure in a report, and leaves the open failures as they are", async () => {
  const inMode = await failedProject();
  const broken = await inMode("key-last", "again", "reports/latest", "1");
  expect(broken, broken.output).toMatchObject({ code: 1, recordings: 1 });
  expect(broken.stdout).toMatch(/^x STILL FAILS .*0 fixed, 1 failed again/ms);
  const repaired = await inMode("atomic", "again", "reports/latest/report.json", "1");
  expect([repaired.code, repaired.stdout]).toEqual([0, expect.stringContaining("1 fixed")]);
  expect(await readFile(join(broken.directory, ".idemproof/failures/tips/open.json"), "utf8")).toMatch(/run.*run/s);
}, 300_000);

test("a rate limit that disturbs only a known trial is named with its variable, and the gate passes", async () => {
  const inMode = await failedProject();
  await inMode("key-last", "accept", "all");
  const { code, output } = await inMode("limited", ...RUN);
  expect(output).toMatch(/^known, but not confirmed: .*own rate limit.*start\.env\.RATE_LIMIT_MS/s);
  expect(code, output).toBe(0);
}, 300_000);
