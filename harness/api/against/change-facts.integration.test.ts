// @module-tag git
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";

const serverWith = (
  first: string,
  last: string,
) => `const { Pool } = require(${JSON.stringify(createRequire(import.meta.url).resolve("pg"))});
const pool = new Pool({ connectionString: process.env.DB }).on("error", () => {});
async function tip(db, key) {
  ${first}
  const { rowCount } = await db.query("insert into tips values ($1, 5) on conflict do nothing", [key]);
  ${last}
}
async function handle({ method, headers }) {
  if (method === "GET") return;
  const db = await pool.connect();
  if (db.listenerCount("error") === 0) db.on("error", () => {});
  await tip(db, headers["idempotency-key"]).then(() => db.release(), (error) => { db.release(true); throw error; });
}
pool.query("create table if not exists tips (key text unique, amount int); create table if not exists payouts (amount int)").then(() =>
  require("node:http").createServer(async (request, response) => {
    response.writeHead(await handle(request).then(() => 200, () => 503), { "content-type": "application/json" }).end("{}");
  }).listen(process.env.PORT, "127.0.0.1"));`;

const PAYOUT = 'if (rowCount) await db.query("insert into payouts values (5)");';
const ONE_COMMIT = serverWith('await db.query("begin");', `${PAYOUT} await db.query("commit");`);
const TWO_COMMITS = serverWith("", PAYOUT);

const FILES = {
  ".gitignore": "reports\n.idemproof\n",
  "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/tips", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
  "target.yaml": `name: tips
start: { command: exec node server.cjs, env: { PORT: "\${port}", DB: "\${postgres}" }, ready: GET /, replicas: 1 }
journeys: { smoke: { command: node smoke.mjs } }\n`,
};

/** Resolves to the results of the run, and of `check` on its history. */
async function pullRequest(base: string, branch: string) {
  const directory = await temporaryFiles({ ...FILES, "server.cjs": base });
  for (const words of ["init -b main", "add -A", "-c user.name=a -c user.email=a@example.com commit -m base"])
    execFileSync("git", words.split(" "), { cwd: directory, stdio: "pipe" });
  writeFileSync(join(directory, "server.cjs"), branch);
  const words = ["run", "target.yaml", "--quick", "--only", "each-write-refused", "--against", "main"];
  return [await idemproof(words, { directory }), await idemproof(["check", "reports/latest"], { directory })];
}

test("a lost transaction fails at the changed line, with what the base does as its repair", async () => {
  for (const { code, stdout, stderr } of await pullRequest(ONE_COMMIT, TWO_COMMITS)) {
    expect(code, stdout + stderr).toBe(1);
    expect(stdout.replaceAll(/\s+/g, " ")).toContain(
      "The base writes tips and payouts in one transaction, and this branch commits twice.",
    );
    expect(stdout).toMatch(/ code +server.cjs:6,.*^ +> 6 \| +if \(rowCount\).*^FAIL .*; 1 new failure;/ms);
  }
});

test("a new transaction passes, and the run names the problem that it fixes", async () => {
  for (const { code, stdout, stderr } of await pullRequest(TWO_COMMITS, ONE_COMMIT)) {
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^fixed: POST \/tips: /m);
  }
});
