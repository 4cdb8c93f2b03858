import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVER = join(import.meta.dirname, "../../../dev/testing/wallet-server.js");
const ON_RESOURCES = "resource-used-up,same-key-other-resource,other-payload-after-completion";

const sql = (query: string) => ({ sql: query, on: "postgres" });
const account = { request: { path: "/accounts" }, value: "/id" };
const payment = { request: { path: "/payments" }, value: "/id" };
const post = (path: string, body?: object) => ({ method: "POST", path, body });

const FILES = {
  // Accounts and payments get the same serial ids.
  capture: {
    operations: {
      capture: { setup: { account, payment }, request: post("/accounts/${account}/payments/${payment}/capture") },
    },
    effects: sql("select id, payment as operation from captures"),
  },
  cancel: {
    operations: { cancel: { setup: { payment }, request: post("/payments/${payment}/cancel") } },
    effects: sql("select id as operation from payments where status = 'cancel'"),
  },
  // Both queries also return the deposit that the setup makes.
  transfer: {
    operations: {
      transfer: {
        setup: { account, funds: { request: post("/accounts/${account}/deposit", { amount: 100 }) } },
        request: post("/accounts/${account}/transfer", { amount: 100 }),
        outcome: { "/amount": 50 },
      },
    },
    effects: sql("select id, account as operation from entries"),
    totals: sql("select id as operation, balance from accounts"),
  },
};

async function run(file: object, only: string, defect = "") {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-setup-"));
  onTestFinished(() => rm(directory, { recursive: true }));
  await writeTargetFolder(directory, {
    name: defect === "" ? "wallet" : "broken-wallet",
    start: {
      command: `exec ${process.execPath} ${SERVER}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}", DEFECT: defect },
      replicas: 2,
    },
    callers: { alice: { login: { request: { path: "/login" }, cookie: "session" } } },
    contract: { extends: "neutral", fingerprint: "raw", mismatch: [422] },
    ...file,
  });
  const reports = join(directory, "reports");
  const ended = await idemproof(["run", directory, "--quick", "--only", only, "--json", "--report-dir", reports]);
  const { invariants = [] } = JSON.parse(ended.stdout || "{}") as Partial<Report>;
  return {
    ...ended,
    reports,
    violations: invariants.flatMap(({ id, violations }) => violations.map(({ message }) => `${id}: ${message}`)),
  };
}

describe("operations with a setup", () => {
  test.each(Object.entries(FILES))("a correct %s passes, and its cookie stays secret", async (_, file) => {
    const { code, stderr, violations, reports } = await run(file, ON_RESOURCES);
    expect({ code, violations }, stderr).toEqual({ code: 0, violations: [] });
    expect(await readFile(join(reports, "history.ndjson"), "utf8")).not.toContain("secret-");
  });

  test.each([
    ["capture", "no-locks", "orders-of-equal-requests", /^at-most-one-effect/],
    [
      "cancel",
      "route-only",
      "same-key-other-resource",
      /^scopes-are-isolated: .* it had no effect on its own resource/,
    ],
    ["transfer", "no-locks", "resource-used-up", /^refusal-is-true/],
    ["cancel", "never-recovers", "database-crash", /^service-recovers/],
  ] as const)("a %s with the defect %s fails %s", async (name, defect, only, violation) => {
    const { violations, stderr } = await run(FILES[name], only, defect);
    expect(violations, stderr).toContainEqual(expect.stringMatching(violation));
  });

  test.each([
    ["no-keys", 0],
    ["state-first", 1],
  ])("a service with %s that refuses a second capture exits with %i", async (defect, expected) => {
    const { code, stderr, violations } = await run(
      { ...FILES.capture, contract: "neutral" },
      "retry-after-answer",
      defect,
    );
    expect(code, stderr + violations).toBe(expected);
    expect(violations.some((one) => one.startsWith("refusal-is-true"))).toBe(expected === 1);
  });

  test("a query that shows only the setup is refused", async () => {
    const { code, stderr } = await run(
      { ...FILES.cancel, effects: sql("select id as operation from payments") },
      ON_RESOURCES,
    );
    expect(stderr).toContain("It has such a row after `setup` alone");
    expect(code).toBe(2);
  });
});
