// @module-tag toxiproxy
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../../dev/testing/market-server.js");
const SIGN_UP = `const post = (path, body, headers) =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: { "content-type": "application/json", ...headers } })
    .then((one) => one.json());
const ann = { authorization: "Bearer " + (await post("/signup", { email: "ann@example.com" })).token };
const keyed = () => ({ ...ann, "idempotency-key": crypto.randomUUID() });`;
const BUY = `await post("/basket", { quantity: 2 }, ann); await post("/checkout", {}, ann);`;
const PAY = `await post("/topups", { amount: 900 }, keyed()); await post("/payments", { amount: 200 }, keyed());`;
const SEND = `const { id } = await post("/parcels", { address: "leeds" }, keyed());
await post("/redirects", { parcel: id, address: "york" }, ann);`;
const SPEND = `await post("/courses/1/seats", {}, ann);
await post("/gifts", { amount: 70 }, keyed()); await post("/prizes", { amount: 90 }, keyed());`;
const PAIRS = ["--only", "distinct-keys-at-once"];

async function run(DEFECTS: string, steps: string, ...flags: string[]) {
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", DEFECTS };
  const start = { command: `exec node ${JSON.stringify(SERVER)}`, env, ready: "GET /" };
  const target = JSON.stringify({ name: "market", start, journeys: { smoke: { command: "node smoke.mjs" } } });
  const directory = await temporaryFiles({ "smoke.mjs": SIGN_UP + steps, "target.yaml": target });
  const { code, stdout, stderr } = await idemproof(["run", "target.yaml", "--quick", ...flags], { directory });
  const report: Report = JSON.parse(await readFile(join(directory, "reports/latest/report.json"), "utf8"));
  const racesOf = (path: string) =>
    report.routes?.find(({ route }) => route === `POST ${path}`)?.cells?.find(({ situation }) => situation === "races");
  return {
    code,
    output: stdout + stderr,
    directory,
    racesOf,
    violations: report.invariants.flatMap((one) => one.violations),
  };
}

test("a test with one customer fails for a large stock, and a replay builds the second customer again", async () => {
  const { code, output, directory, violations } = await run("stock", BUY, ...PAIRS, "--route", "/checkout");
  expect(code, output).toBe(1);
  expect(output).toContain("POST /checkout as a new user with products.stock set to 2");
  expect(output).toContain("products.stock is -2, not 0");
  const replay = await idemproof(["again", "reports/latest/report.json", violations[0]?.id ?? "", "--times", "1"], {
    directory,
  });
  expect(replay.code, replay.stdout + replay.stderr).toBe(1);
});

test.for(["/topups", "/payments"])("a top-up races the payment that needs it, with --route %s", async (route) => {
  const { code, output } = await run("wallet", PAY, ...PAIRS, "--route", route);
  expect(code, output).toBe(1);
  expect(output).toMatch(/wallets\.balance .* in a race with POST/);
});

test("an edit races the job of an earlier edit, and that of the request which has created its random id", async () => {
  const { code, output, racesOf } = await run("job", SEND, ...PAIRS);
  const failedOn = (path: string) =>
    String(racesOf(path)?.trials.flatMap(({ name, result }) => (result === "failed" ? name : [])));
  expect(code, output).toBe(1);
  expect(failedOn("/redirects"), output).toContain("POST /redirects with POST /redirects with other values");
  expect(failedOn("/parcels"), output).toContain("POST /parcels with POST /redirects");
});

test("rivals race at a limit that is a count or a sum of rows", async () => {
  const { output } = await run("seats points", SPEND, ...PAIRS);
  expect(output).toMatch(/trigger .* as a new user with 39 more rows in seats/);
  expect(output).toMatch(/trigger .*POST \/prizes with the amount \d+/);
});

test("the correct market passes all of these pairs", async () => {
  const { code, output, racesOf } = await run("none", BUY + PAY + SEND + SPEND, ...PAIRS);
  expect(code, output).toBe(0);
  const partners = { "/checkout": "POST /checkout", "/payments": "POST /topups", "/redirects": "POST /parcels" };
  for (const [path, partner] of Object.entries(partners)) {
    const open = racesOf(path)?.candidates?.filter(({ state }) => state === "open");
    expect(racesOf(path)?.partners, output).toContain(partner);
    expect(open?.filter(({ reason }) => !reason?.startsWith("--only"))).toEqual([]);
  }
});

test("a rival that cannot be built leaves no tick, and the cell names the step that failed", async () => {
  const { output, racesOf } = await run("closed stock", BUY, ...PAIRS, "--route", "/checkout");
  expect(racesOf("/checkout"), output).toMatchObject({
    state: "limit",
    reason: "not raced with a second one of its kind: POST /signup was refused with 403",
  });
});

test("a service that caches its customers fails without a restart", async () => {
  const steps = `${PAY} await post("/leave", {}, ann);`;
  const { code, output } = await run("cached", steps, "--only", "orders-of-equal-requests", "--route", "/leave");
  expect(code, output).toBe(1);
  expect(output).toContain("2 new rows in payouts, not 1");
  expect(output).toContain("seems to cache sessions or objects in memory");
  expect(output).not.toContain("so the service restarts");
});
