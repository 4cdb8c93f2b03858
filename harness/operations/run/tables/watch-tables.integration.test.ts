import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { temporaryFiles } from "../../../dev/testing/temporary-files.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/tables-server.js");
const CARD = "4242-4242-4242-4242";

/** The target file has no `effects`. */
async function runAt(paths: readonly string[], only: string, more: object = {}) {
  const operationAt = (path: string) => ({
    request: { method: "POST", path: `/${path}`, body: { reference: "${operation}", amount: 1999, card: CARD } },
    success: [201],
    invalid: { amount: -1 },
  });
  const file = {
    name: paths.includes("orders") ? "tables" : "broken-tables",
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
      replicas: 1,
      ready: "GET /health",
    },
    operations: Object.fromEntries(paths.map((path) => [path, operationAt(path)])),
    contract: { extends: "neutral", fingerprint: "none" },
    redact: ["/card"],
    ...more,
  };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(file) });
  const args = ["run", "target.yaml", "--quick", "--seed", "1", "--only", only, "--json", "--report-dir", "out"];
  const { stdout, stderr } = await idemproof(args, { directory });
  return { directory, stderr, report: JSON.parse(stdout || "null") as Report };
}

function failuresIn({ invariants }: Report): readonly string[] {
  return invariants.flatMap(({ id, verdict }) => (verdict === "fail" ? id : []));
}

test("logs, counters, sessions, jobs, and failed orders fail no run, also across a crash of the database", async () => {
  const only = "retry-after-answer,duplicates-at-once,validation-error,database-crash";
  const { report, directory } = await runAt(["orders"], only);
  expect([report.verdict, failuresIn(report)]).toEqual(["pass", []]);
  expect(report.watched?.omitted).toEqual([]);
  const roles = Object.fromEntries((report.watched?.footprints ?? []).map(({ name, role }) => [name, role]));
  expect(roles).toMatchObject({
    orders: "effect",
    order_lines: "effect",
    "accounts.balance": "effect",
    traffic: "log",
    sessions: "unclear",
  });
  // A counter or a session that every request writes could also be a charge, so the run asks about it.
  expect(report.weakEvidence?.map(({ choices }) => choices.map(({ line }) => line)).sort()).toEqual([
    ["tables.count: [quotas.used]", "tables.ignore: [quotas.used]"],
    ["tables.count: [sessions]", "tables.ignore: [sessions]"],
  ]);
  expect(report.reconciliation.counts.undecided).toBeGreaterThan(10);

  expect(await readFile(join(directory, "out", "history.ndjson"), "utf8")).not.toContain(CARD);
  const checked = await idemproof(["check", "out/history.ndjson", "--json"], { directory });
  const { watched, weakEvidence, reconciliation } = report;
  expect(JSON.parse(checked.stdout)).toMatchObject({ verdict: "pass", watched, weakEvidence, reconciliation });
});

test("a second order and a balance that changes twice are found without a query", async () => {
  const tables = { ignore: ["quotas", "sessions", "accounts.version"] };
  const { report } = await runAt(["ignores-keys", "credits-retries"], "retry-after-answer", { tables });
  expect(failuresIn(report)).toEqual(expect.arrayContaining(["at-most-one-effect", "totals-count-once"]));
  expect(JSON.stringify(report.invariants)).toContain("the change to accounts.balance");
  // One request of each operation gets no retry.
  expect(report.reconciliation.counts).toMatchObject({ "exactly-once": 2, duplicated: 4 });
  expect(report.weakEvidence).toBeUndefined();
});

test("with tables.undecided, a run passes only when its questions are answered", async () => {
  const verdictWith = async (more: object) => {
    const { report } = await runAt(["orders"], "retry-after-answer", {
      tables: { undecided: "inconclusive", ...more },
    });
    return [report.verdict, report.summary?.twice.state];
  };
  expect(await verdictWith({})).toEqual(["inconclusive", "inconclusive"]);
  const answers = { ignore: ["quotas.used", "sessions"], count: ["accounts.balance", "traffic.body/amount"] };
  expect(await verdictWith(answers)).toEqual(["pass", "held"]);
});

test("tables.count turns a warning into a failure", async () => {
  const more = { name: "broken-quota", tables: { count: ["quotas.used"] } };
  const { report } = await runAt(["orders"], "retry-after-answer", more);
  expect(failuresIn(report)).toEqual(["totals-count-once"]);
  expect(JSON.stringify(report.invariants)).not.toContain("tables.ignore: [quotas.used]");
});

test("a name in tables.count that the database does not have is refused", async () => {
  const { stderr } = await runAt(["orders"], "retry-after-answer", { tables: { count: ["order"] } });
  expect(stderr).toMatch(/tables\.count: found "order", expected .* order_lines, orders/);
});
