import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

/** Pays after its response. If that call fails, it pays again after `BACK_OFF_MS`. */
const SERVER = `import { createServer } from "node:http";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const { DB, PORT, BANK, BACK_OFF_MS, KEEPS_KEY } = process.env;
const pool = new pg.Pool({ connectionString: DB }).on("error", () => {});
await pool.query("create table if not exists gifts (key text primary key)");
async function pay(key) {
  const headers = { "content-type": "application/json", "idempotency-key": KEEPS_KEY ? key : crypto.randomUUID() };
  const reply = await fetch(BANK + "/payouts", { method: "POST", headers, body: '{"amount":700}' }).catch(() => null);
  if (!reply?.ok) setTimeout(pay, Number(BACK_OFF_MS), key);
}
createServer(async ({ method, headers: { "idempotency-key": key } }, response) => {
  const add = "insert into gifts values ($1) on conflict do nothing";
  if (method === "POST") await pool.query(add, [key]).then(({ rowCount }) => void ((rowCount || KEEPS_KEY) && pay(key)), () => (response.statusCode = 503));
  response.end("{}");
}).listen(PORT, "127.0.0.1");`;

async function run(given: Record<string, string>, more = {}) {
  const env = { PORT: "${port}", DB: "${postgres}", BANK: "${dependency.bank}", ...given };
  const target = {
    name: "gifts",
    start: { command: "exec node server.mjs", env, ready: "GET /", replicas: 1, ...more },
    dependencies: {
      bank: { key: { header: "Idempotency-Key" }, respond: { "POST /payouts": { body: { id: "${id}" } } } },
    },
    journeys: { smoke: { command: "node smoke.mjs", routes: { "POST /gifts": "once" } } },
  };
  const directory = await temporaryFiles({
    "server.mjs": SERVER,
    "smoke.mjs": `await fetch(process.env.IDEMPROOF_URL + "/gifts", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`,
    "target.yaml": JSON.stringify(target),
  });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", "--only", "each-write-refused"], {
    directory,
  });
  return [code, stdout + stderr] as const;
}

const BLAMES_LOST_REPLY = [1, expect.stringMatching(/^✗ POST \/gifts: .*twice after a lost reply/m)];

test("a retry with a new key, a minute after a lost reply, fails that trial", async () => {
  expect(await run({ BACK_OFF_MS: "60000" })).toEqual(BLAMES_LOST_REPLY);
});

test("the same retry with its first key passes", async () => {
  expect(await run({ BACK_OFF_MS: "60000", KEEPS_KEY: "1" })).toEqual([0, expect.stringContaining("PASS")]);
});

test("a late retry fails its trial in a service without the hook", async () => {
  expect(await run({ BACK_OFF_MS: "1000" }, { lines: false })).toEqual(BLAMES_LOST_REPLY);
});
