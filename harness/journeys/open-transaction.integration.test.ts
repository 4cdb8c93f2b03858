import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof, PROJECT } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

/** Stores each order once. `FORGETS` names the path on which it does not roll back. */
const SERVER = `import { createServer } from "node:http";
import Database from "${join(PROJECT, "node_modules/libsql/index.js")}";
const { PORT, FILE, FORGETS } = process.env;
const db = new Database(FILE);
db.exec("pragma journal_mode = wal; create table if not exists orders (key text primary key)");
createServer((request, response) => {
  if (request.method === "GET") return response.end();
  const key = request.headers["idempotency-key"];
  try {
    db.exec("begin immediate");
    const isRepeat = db.prepare("select key from orders where key = ?").all(key).length > 0;
    if (!isRepeat) db.exec("insert into orders values ('" + key + "'); commit");
    else if (FORGETS !== "repeat") db.exec("rollback");
    response.writeHead(201, { "content-type": "application/json" }).end(JSON.stringify({ key }));
  } catch {
    if (FORGETS !== "error" && db.inTransaction) db.exec("rollback");
    response.writeHead(500).end();
  }
}).listen(PORT, "127.0.0.1");`;
const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/orders", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`;

async function run(FORGETS: string) {
  const env = { PORT: "${port}", FILE: "${scratch}/shop.db", FORGETS };
  const start = { command: "exec node server.mjs", env, ready: "GET /", replicas: 1 };
  const target = JSON.stringify({ name: "shop", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "target.yaml": target, "server.mjs": SERVER, "smoke.mjs": SMOKE });
  const only = "each-write-refused,retry-after-answer";
  const { code, stdout, stderr } = await idemproof(["run", "--json", "--quick", "--no-minimise", "--only", only], {
    directory,
  });
  const { ending, invariants } = reportSchema.parse(JSON.parse(stdout));
  return { code, stderr, ending, violations: invariants.flatMap(({ violations }) => violations) };
}

test("a SQLite transaction that stays open after an error is a finding, and the run goes on", async () => {
  expect(await run("error")).toMatchObject({
    code: 1,
    ending: "done",
    violations: [{ kind: "open-transaction", message: expect.stringContaining("left a transaction open in SQLite") }],
  });
});

test("a service that rolls its SQLite transaction back passes", async () => {
  expect(await run("nothing")).toMatchObject({ code: 0, violations: [] });
});
