import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";
import { reportSchema } from "../report/report.ts";

const KIT = new URL("../dev/testing/studio-kit.js", import.meta.url);
/** Each route takes over a claim that is 30 s old. It only sends its provider key, and never stores it. */
const SERVER = `import { query, refusal, serve } from "${KIT}";
await query(\`select pg_advisory_xact_lock(1);
  create table if not exists claims (key text primary key, id uuid, is_paid bool, created_at timestamptz);
  create table if not exists payments (id serial primary key)\`);
const pay = (takeover) => async ({ key }) => {
  const claim = await query(\`insert into claims values ($1, $2, false, now()) on conflict (key) do update set \${takeover}
    where not claims.is_paid and claims.created_at < now() - interval '30 s' returning md5(id::text || created_at)\`, key, crypto.randomUUID());
  if (!claim && (await query("select from claims where key = $1 and is_paid", key))) return;
  if (!claim) throw refusal(409);
  const { ok } = await fetch(process.env.BANK_URL + "/charges", { method: "POST", headers: { "idempotency-key": claim[0] } });
  if (!ok) throw refusal(502);
  await query("with paid as (update claims set is_paid = true where key = $1 and not is_paid returning 1) insert into payments select from paid", key);
};
serve({
  "POST /stamps": pay("is_paid = false"),
  "POST /renewals": pay("created_at = now()"),
}, async () => {});`;
const SMOKE = `for (const route of process.env.ROUTES.split(","))
  await fetch(process.env.IDEMPROOF_URL + "/" + route, { method: "POST", headers: { "idempotency-key": crypto.randomUUID() } });`;

async function leaseCells(routes: string) {
  const { start, ...rest } = studioTarget(routes);
  const journeys = { smoke: { command: "node smoke.mjs" } };
  const target = { ...rest, start: { ...start, command: "exec node server.mjs" }, journeys };
  const files = { "target.yaml": JSON.stringify(target), "server.mjs": SERVER, "smoke.mjs": SMOKE };
  const options = ["--quick", "--json", "--no-minimise", "--only", "zombie-wakes-after-takeover"];
  const { stdout } = await idemproof(["run", "target.yaml", ...options], { directory: await temporaryFiles(files) });
  const found = reportSchema.parse(JSON.parse(stdout)).routes ?? [];
  return found.map(({ cells }) => cells?.find(({ situation }) => situation === "lease"));
}

test("a provider key from the time that ends the lease is undecided, and fails if a takeover renews it", async () => {
  const open = { state: "undecided", reason: expect.stringContaining("depends on a stored time, which") };
  expect(await leaseCells("stamps,renewals")).toMatchObject([open, { state: "fail" }]);
}, 300_000);
