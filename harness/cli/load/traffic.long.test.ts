import { execFileSync } from "node:child_process";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { idemproof, PROJECT } from "../../dev/testing/command.ts";
import { writeTargetFolder } from "../../dev/testing/target-folder.ts";
import { loadSchema } from "../../load/report/load-report.ts";

const SERVER = join(import.meta.dirname, "..", "..", "dev", "testing", "mixed-server.js");
const directory = await mkdtemp(join(tmpdir(), "idemproof-traffic-"));
afterAll(() => rm(directory, { recursive: true, force: true }));
let count = 0;

/** Zero and negative amounts must not look like lost effects, and 29,99 must not count as a payload mismatch. */
const AMOUNTS = ["19,99", "0", "-5", "1.250,00", "29,99", "39,98", "7"];
const ROWS = ["Token;Amount", ...AMOUNTS.map((amount, index) => `token-of-${index + 1};${amount}`)].join("\r\n");
const MIX = "--operation order=60,capture=20,refund=20 --rate 25 --duration 4";
const QUERIES = {
  effects: {
    sql: "select reference as operation from orders union all select payment_id::text from captures union all select reference from refunds",
    on: "postgres",
  },
  totals: { sql: "select reference as operation, sum(amount) as amount from orders group by 1", on: "postgres" },
};

async function shopWith(flaw: string, others = {}): Promise<string> {
  const body = { amount: "${row.amount}", reference: "${operation}" };
  const payment = { request: { path: "/payments", body: { amount: "${row.amount}" } }, value: "/id" };
  const sign = { scheme: "github", secret: "secret-of-the-sender" };
  const env = { PORT: "${port}", DATABASE_URL: "${postgres}", FLAW: flaw };
  const folder = await writeTargetFolder(join(directory, String(++count)), {
    start: { command: `exec ${process.execPath} ${SERVER}`, env },
    data: "rows.csv",
    callers: { customer: { headers: { authorization: "Bearer ${row.token}" } } },
    operations: {
      order: { request: { method: "POST", path: "/orders", body }, outcome: { "/amount": 29.99 } },
      capture: { setup: { payment }, request: { method: "POST", path: "/payments/${payment}/capture" } },
    },
    deliveries: { refund: { webhook: "POST /hooks", id: "/id", body: { id: "${message}", ...body }, sign } },
    contract: { extends: "neutral", mismatch: [422], replay: { body: "verbatim" } },
    effects: undefined,
    ...others,
  });
  await writeFile(join(folder, "rows.csv"), ROWS);
  return folder;
}

/** Runs a load with generous time limits, because a busy machine may slow the generator and the service. */
async function loaded(target: string, args: string) {
  const reports = join(directory, `reports-${++count}`);
  const patient = "--lateness 60s --timeout 30s --seed 1 --mix duplicates=20,retries=20,mismatches=20";
  const ran = await idemproof(["load", target, ...`${args} ${patient}`.split(" "), "--report-dir", reports]);
  const text = await readFile(join(reports, "load.json"), "utf8").catch(() => expect.fail(ran.stderr));
  const report = loadSchema.parse(JSON.parse(text));
  return { ...ran, reports, report, violated: report.violations.map(({ invariant }) => invariant) };
}

describe.concurrent("a load with real traffic", { timeout: 240_000 }, () => {
  test("passes a correct shop, with figures for each operation and without its tokens", async () => {
    const { report, reports, stdout } = await loaded(await shopWith("none", QUERIES), MIX);
    expect(report).toMatchObject({ result: "pass", reasons: [], total: { errors: 0 } });
    expect(report.notes).toContain("the requests took their values from 7 rows of rows.csv");
    expect(report.weakEvidence).toBeUndefined();
    const { order, capture, refund } = report.total.byOperation ?? {};
    expect([order, capture, refund].map((one) => one?.operations)).toEqual([60, 20, 20]);
    // Setup requests must not count. With them, each of the 20 captures would have at least two requests.
    expect(capture?.requests).toBeLessThan(40);
    expect(stdout).toMatch(/^capture +5 /m);
    expect(await readFile(join(reports, "load.html"), "utf8")).toContain('id="operations"');
    const recorded = execFileSync("find", [reports, "-type", "f", "-exec", "cat", "{}", "+"], { maxBuffer: 2 ** 26 });
    expect(String(recorded)).toContain('/orders [redacted] {"amount":1250,');
    expect(String(recorded)).not.toContain("token-of-");
  });

  test.each([
    ["capture", "at-most-one-effect"],
    ["balance", "totals-count-once"],
  ])("fails a shop that repeats a %s", async (flaw, invariant) => {
    expect((await loaded(await shopWith(flaw), MIX)).violated).toEqual([invariant]);
  });

  test("finds by queries alone a second capture under the id of its setup", async () => {
    const { violated } = await loaded(await shopWith("capture", QUERIES), `${MIX} --no-watch`);
    expect(violated).toEqual(["at-most-one-effect"]);
  });

  test("finds a total that is twice the amount of its own row", async () => {
    const target = await shopWith("order", { totals: QUERIES.totals });
    const { violated } = await loaded(target, "--rate 20 --duration 2 --no-watch");
    expect(violated).toEqual(["totals-count-once"]);
  });

  test("follows each job to its end", async () => {
    const { report, reports } = await loaded(join(PROJECT, "targets/stores/job-queue"), "--rate 10 --duration 2");
    expect(report).toMatchObject({ result: "pass", total: { operations: 20 } });
    const history = await readFile(join(reports, "windows/000001/history.ndjson"), "utf8");
    expect(history).toMatch(/"type":"job".*"ending":"done"/);
  });

  test("refuses a setup in a closed loop", async () => {
    const { code, stderr } = await idemproof([
      "load",
      await shopWith("none"),
      "--connections=2",
      "--operation=capture",
    ]);
    expect(stderr).toContain("found --connections and a `setup` in capture");
    expect(code).toBe(2);
  });
});
