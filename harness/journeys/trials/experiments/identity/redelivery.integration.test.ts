// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../../report/report.ts";

/** With `BROKEN`, one route drops each retry, and the other one takes the mark for a part of the event. */
const SERVER = `import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import pg from ${JSON.stringify(import.meta.resolve("pg"))};
const { BROKEN, DATABASE_URL, PORT } = process.env;
const pool = new pg.Pool({ connectionString: DATABASE_URL }).on("error", () => {});
await pool.query(\`select pg_advisory_xact_lock(1);
  create table if not exists inbox (id text primary key, attempt text);
  create table if not exists tips (id serial primary key, cents int)\`);
const book = (id, attempt, cents) =>
  pool.query("with new as (insert into inbox values ($1, $2) on conflict do nothing returning id) insert into tips (cents) select $3 from new", [id, attempt, cents]);
createServer(async (request, response) => {
  const [body, retry] = [await text(request), request.headers["x-slack-retry-num"]];
  const { event_id, cents, events: [event] = [] } = JSON.parse(body || "{}");
  if (event) await book(BROKEN ? JSON.stringify(event) : event.webhookEventId, event.deliveryContext.isRedelivery, event.cents);
  else if (event_id && !(BROKEN && retry)) await book(event_id, retry, cents);
  response.end();
}).listen(PORT, "127.0.0.1");`;

const SMOKE = `const post = (path, body, headers) =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } });
await post("/hooks/slack", { event_id: crypto.randomUUID(), cents: 250 }, { "x-slack-signature": "v0=5d41402abc4b2a76" });
await post("/hooks/line", { events: [{ webhookEventId: crypto.randomUUID(), cents: 300, deliveryContext: { isRedelivery: false } }] });`;

async function run(BROKEN: string) {
  const start = {
    command: "exec node server.mjs",
    env: { PORT: "${port}", DATABASE_URL: "${postgres}", BROKEN },
    ready: "GET /",
  };
  const target = JSON.stringify({ name: "retries", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "server.mjs": SERVER, "smoke.mjs": SMOKE, "target.yaml": target });
  const flags = ["--quick", "--only", "equal-spellings", "--json"];
  const { code, stdout } = await idemproof(["run", "target.yaml", ...flags], { directory });
  const { invariants }: Report = JSON.parse(stdout);
  return { code, directory, violations: invariants.flatMap((one) => one.violations) };
}

test("a marked retry fails if it is dropped or runs again, also in a replay", async () => {
  const { violations, directory } = await run("1");
  expect(Object.fromEntries(violations.map(({ route, advice }) => [route?.name, advice?.id]))).toEqual({
    "POST /hooks/slack": "process-marked-retries",
    "POST /hooks/line": "identify-event-by-id",
  });
  const { id = "" } = violations.find(({ route }) => route?.name === "POST /hooks/slack") ?? {};
  const replay = await idemproof(["again", "reports/latest/report.json", id, "--times", "1"], { directory });
  expect(replay.code, replay.stdout + replay.stderr).toBe(1);
});

test("a service that stores the mark and goes by the id passes", async () => {
  expect(await run("")).toMatchObject({ code: 0, violations: [] });
});
