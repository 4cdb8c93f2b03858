import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../dev/testing/command.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import type { Report } from "../../report/report.ts";

const SECRET = "sk_live_4f9c2b7e1d8a6053";

/** A correct service, whose client of `pg` has no error handler unless HANDLES is set. */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const { API_KEY, DATABASE_URL, HANDLES, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL });
if (HANDLES) pool.on("error", () => {}).on("connect", (client) => client.on("error", () => {}));
process.on("uncaughtExceptionMonitor", (error) => console.error("Error: last words with " + API_KEY));
process.on("uncaughtException", () => process.exit(7));
await pool.query("select pg_advisory_xact_lock(1); create table if not exists tips (key text primary key, note text)");
createServer(async (request, response) => {
  if (request.method === "GET") return response.end();
  const note = Buffer.concat(await request.toArray()).toString();
  const client = await pool.connect().catch(() => null);
  const sql = "insert into tips values ($1, $2) on conflict do nothing";
  const done = await client?.query(sql, [request.headers["idempotency-key"], note]).catch(() => null);
  client?.release(!done);
  response.writeHead(done ? 201 : 500, { "content-type": "application/json" }).end("{}");
}).listen(PORT, "127.0.0.1");`;

const SMOKE = `const headers = { "idempotency-key": crypto.randomUUID() };
await fetch(process.env.IDEMPROOF_URL + "/tips", { method: "POST", headers, body: "{}" });`;

const ENGINES = {
  journeys: { journeys: { smoke: { command: "node smoke.mjs" } } },
  operations: {
    contract: "neutral",
    tables: { count: ["tips"] },
    operations: { tip: { request: { path: "/tips", body: { note: "${operation}" } } } },
  },
};
const SCENARIOS = { journeys: "each-reply-lost", operations: "fault-after-commit" };

async function run(engine: keyof typeof ENGINES, more = {}) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", API_KEY: SECRET, ...more };
  const start = { command: "exec node server.mjs", env, ready: "GET /" };
  const directory = await temporaryFiles({
    "server.mjs": SERVER,
    "smoke.mjs": SMOKE,
    "target.yaml": JSON.stringify({ name: "tips", start, ...ENGINES[engine] }),
  });
  const ran = await idemproof(["run", "target.yaml", "--quick", "--only", SCENARIOS[engine]], { directory });
  const read = (name: string) => readFile(join(directory, "reports/latest", name), "utf8");
  const { crashes }: Report = JSON.parse(await read("report.json"));
  return { ...ran, crashes, read };
}

test.each(["journeys", "operations"] as const)(
  "with %s, a crash is a warning with its route, its error, and its line in the log",
  async (engine) => {
    const { code, stdout, stderr, crashes: [crash] = [], read } = await run(engine);
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/^warning: the service crashed .* POST \/tips\. Its last error: Error: last words/m);
    expect(crash).toMatchObject({ routes: ["POST /tips"], exit: "exit code 7" });
    expect((await read(crash?.log ?? "")).split("\n")[(crash?.line ?? 0) - 1]).toContain("last words");
    expect(await read("history.ndjson")).not.toContain(SECRET);
  },
  120_000,
);

test("a service that handles the error gets no warning", async () => {
  const { code, stdout, crashes } = await run("journeys", { HANDLES: "1" });
  expect([code, crashes], stdout).toEqual([0, undefined]);
}, 120_000);
