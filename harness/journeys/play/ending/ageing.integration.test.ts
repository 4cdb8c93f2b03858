// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";

const KIT = new URL("../../../dev/testing/studio-kit.js", import.meta.url);
/** A correct service. A booking holds a seat for five minutes, and a sweeper then frees it. */
const SERVER = `import { query, refusal, serve, transaction } from "${KIT}";
await query(\`create table if not exists lessons (id int primary key, seats int);
  create table if not exists bookings (id serial primary key, status text, expires_at timestamptz);
  create table if not exists replies (key text primary key, body json);
  insert into lessons values (1, 3) on conflict do nothing\`);
const book = ({ key }) => transaction(async (sql) => {
  await sql("select pg_advisory_xact_lock(hashtext($1))", key);
  const [stored] = (await sql("select body from replies where key = $1", key)) ?? [];
  if (stored) return stored;
  if (!(await sql("update lessons set seats = seats - 1 where seats > 0 returning id"))) throw refusal(409);
  const [id] = await sql("insert into bookings (status, expires_at) values ('held', now() + interval '5 minutes') returning id");
  await sql("insert into replies values ($1, $2)", key, { id });
  return { id };
});
serve({ "POST /bookings": book }, async () => {});
setInterval(() => query(\`with freed as (update bookings set status = 'expired' where status = 'held' and expires_at < now() returning id)
  update lessons set seats = seats + (select count(*) from freed) where exists (select from freed)\`).catch(() => {}), 300);`;
const SMOKE = `await fetch(process.env.IDEMPROOF_URL + "/bookings", { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`;

test("the loser of a race for the last seat does not wait until the hold expires", { timeout: 300_000 }, async () => {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
  const target = {
    name: "lessons",
    start: { command: "exec node server.mjs", env, ready: "GET /health", replicas: 1 },
    journeys: { smoke: { command: "node smoke.mjs", environments: 1 } },
  };
  const files = { "target.yaml": JSON.stringify(target), "server.mjs": SERVER, "smoke.mjs": SMOKE };
  const options = ["--quick", "--no-minimise", "--seed", "7", "--only", "race", "--route", "/bookings"];
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", ...options], {
    directory: await temporaryFiles(files),
  });
  expect(code, stdout + stderr).toBe(0);
});
