// @module-tag toxiproxy
import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../../dev/testing/temporary-files.ts";

const SERVER = join(import.meta.dirname, "../../../../dev/testing/invoice-server.js");
const CLIENT = `const post = (path, body = {}, user = "ann") =>
  fetch(process.env.IDEMPROOF_URL + path, { method: "POST", body: JSON.stringify(body), headers: {
    "content-type": "application/json", "idempotency-key": crypto.randomUUID(), authorization: "Bearer fake-" + user } }).then((one) => one.json());`;
const REFUND = `const paid = "/invoices/" + (await post("/invoices")).id;
await post(paid + "/pay"); await post(paid + "/refund", { amount: 150 + Date.now() % 50 });`;
const PAY = `await post("/invoices/" + (await post("/invoices")).id + "/pay");`;
const VOID = `await post("/invoices/" + (await post("/invoices")).id + "/void");`;
const LOAN = `await post("/loans/1/repay");`;
const VOUCHER = `await post("/baskets"); await post("/baskets", {}, "bob"); await post("/checkout", { code: "SPRING" });`;
const STATES = ["--only", "same-fact", "--except", "race"];

async function project(steps: string) {
  const directory = await temporaryFiles({ "smoke.mjs": CLIENT + steps });
  const write = (name: string, text: string) => writeFile(join(directory, name), text);
  const command = async (defects: string, words: string[], routes = {}) => {
    const env = { PORT: "${port}", DATABASE_URL: "${postgres}" };
    await write("defects.txt", defects);
    const start = {
      command: `DEFECTS=$(cat defects.txt) exec node ${JSON.stringify(SERVER)}`,
      env,
      ready: "GET /",
      replicas: 1,
    };
    const journeys = { smoke: { command: "node smoke.mjs", environments: 1, routes } };
    await write("target.yaml", JSON.stringify({ name: "invoices", start, journeys }));
    const { code, stdout, stderr } = await idemproof(words, { directory });
    const unwrapped = (stdout + stderr).replace(/\n {10,}/g, " ");
    return { code, output: unwrapped, failures: stdout.match(/^✗.*/gm)?.join("\n") };
  };
  return {
    write,
    command,
    run: (defects: string, flags = STATES, routes = {}) =>
      command(defects, ["run", "target.yaml", "--quick", ...flags], routes),
    snapshot: () => readFile(join(directory, "smoke.routes.yaml"), "utf8"),
  };
}

test("weakened guards fail against the snapshot, and harmless commits change none of its states", {
  timeout: 400_000,
}, async () => {
  const { run, command, snapshot, write } = await project(REFUND + VOID + LOAN + VOUCHER);
  const update = [...STATES, "--update-routes"];
  const correct = await run("", update);
  expect(correct.code, correct.output).toBe(0);
  const saved = await snapshot();
  expect(saved).toContain("after repay up to its limit: { refused: [repay] }");

  const broken = await run("void,sum,last,voucher", update);
  for (const step of ["pay", "refund", "repay", "checkout after a new setup"])
    expect(broken.failures, broken.output).toMatch(
      new RegExp(`\`${step}[^\`]*\` was refused, and now moves an amount`),
    );
  expect(broken.output).toMatch(/delete lines? \d[\d, ]* of smoke\.routes\.yaml/);
  expect(await snapshot()).toBe(saved);
  const again = await command("last", ["again"]);
  expect(again.code, again.output).toBe(1);
  expect(again.output).toMatch(/fixed.*\/refund/i);

  await write("smoke.mjs", CLIENT + VOUCHER + LOAN + VOID + REFUND);
  const harmless = await run("harmless", update);
  expect(harmless.code, harmless.output).toBe(0);
  const bookings = (text: string) => text.match(/^ +(at first|after).*?: \{( books: \[.*?\])?/gm);
  expect(bookings(await snapshot())).toEqual(bookings(saved));
});

test("without a snapshot, the owner's answer decides", { timeout: 400_000 }, async () => {
  const { run } = await project(REFUND + VOUCHER);
  const asked = await run("sum");
  expect(asked.code, asked.output).toBe(3);
  expect(asked.output).toContain("routes.POST /invoices/:id/refund: once up to invoices.worth");

  const answers = { "POST /invoices/:id/refund": "once up to invoices.worth", "POST /checkout": "once per user, code" };
  const broken = await run("sum,voucher", STATES, answers);
  expect(broken.failures, broken.output).toContain("add up to 3000, although invoices.worth is 2400");
  expect(broken.failures).toContain("for the same user and code");
  const lost = await run("swallow", STATES, { ...answers, "POST /invoices/:id/pay": "once per usr" });
  expect(lost.failures, lost.output).toContain("a request with another user or code gets a success, but has no effect");
  expect(lost.output).toContain("found `usr` in the answer");
  const correct = await run("", STATES, answers);
  expect(correct.code, correct.output).toBe(0);
});

test("experiments, and no ratio, tell instalments and prices from a second booking", { timeout: 400_000 }, async () => {
  const { run } = await project(`${LOAN} await post("/items/1/buy", { amount: 1 });`);
  const correct = await run("long");
  expect(correct.code, correct.output).toBe(0);
  const endless = await run("long,endless");
  expect(endless.code, endless.output).toBe(3);
  expect(endless.output).toContain("routes.POST /loans/:id/repay: once");
});

test("neither a new period nor another payer excuses a sum beyond the total", { timeout: 400_000 }, async () => {
  const { run } = await project(`await post("/baskets", {}, "bob"); await post("/bills/1/settle");
await post("/payments", { bill_id: 41 }); await post("/bills/42/renew");
await post("/leases/" + (await post("/leases")).id + "/rent");`);
  const flags = [...STATES, "--route", "/settle", "--route", "/renew", "--route", "/rent", "--route", "/payments"];
  const correct = await run("", flags);
  expect(correct.code, correct.output).toBe(0);
  const overpaid = await run("overpaid", flags);
  expect(overpaid.code, overpaid.output).toBe(3);
  expect(overpaid.output).toContain("routes.POST /bills/:id/settle: once per :id");
  expect.soft(overpaid.output).toContain("routes.POST /payments: once per bill_id");
  expect.soft(overpaid.output).toContain("routes.POST /bills/:id/renew: once per :id");
  expect(overpaid.output).toContain("routes.POST /leases/:id/rent: once up to leases.total");
});

test.each([
  ["adds no state", "", ["after pay", "after void", "after pay, void"]],
  ["that a payment needs is a state", "memo", expect.arrayContaining(["after memo", "after memo, pay"])],
])("a memo %s", { timeout: 200_000 }, async (_, defects, states) => {
  const { run, snapshot } = await project(`const path = "/invoices/" + (await post("/invoices")).id;
await post(path + "/memo", { code: "call first" }); await post(path + "/pay"); await post(path + "/void");`);
  const { output } = await run(defects, [...STATES, "--route", "/memo", "--update-routes"]);
  expect((await snapshot()).match(/after [^:]*(?=: \{)/g), output).toEqual(states);
});

test("a race and a late retry start in states that the test never reaches", { timeout: 400_000 }, async () => {
  const { run } = await project(PAY + VOID);
  const raced = await run("lock", ["--only", "race", "--route", "/void"]);
  expect(raced.code, raced.output).toBe(1);
  expect(raced.output).toContain("(invoices after pay)");
  const retried = await run("keys,void", [...STATES, "--route", "/pay"]);
  expect(retried.code, retried.output).toBe(1);
  expect(retried.output).toContain("then POST /invoices/:id/void, then a retry of POST /invoices/:id/pay");
});
