/** Tests real services under faults. Their own errors must fail a run, and errors that Idemproof caused must not. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import type { Report } from "../../../report/report.ts";

const SERVICE = join(import.meta.dirname, "../../../dev/testing/faulted-service.js");

async function run(behaviour: string, scenario: string, leaseMs: number | "undocumented" = "undocumented") {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-faulted-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const request = { method: "POST", path: "/orders", body: { reference: "${operation}" } };
  const slow = /^(lease|commits-late)/.test(behaviour) ? undefined : { headers: { "x-slow": "1" }, ms: 400 };
  await writeTargetFolder(folder, {
    start: {
      command: `exec ${process.execPath} ${SERVICE} ${behaviour}`,
      env: { PORT: "${port}", DATABASE_URL: "${postgres}" },
      replicas: 2,
    },
    operations: { create: { request, success: [201], slow } },
    contract: { extends: "strict", leaseMs, replay: { marker: null, headers: [] } },
    effects: { sql: "select id, reference as operation from orders", on: "postgres" },
  });
  const reports = join(folder, "reports");
  const { stdout } = await idemproof([
    "run",
    folder,
    "--quick",
    "--seed",
    "7",
    "--only",
    scenario,
    "--report-dir",
    reports,
  ]);
  const read = (name: string) => readFile(join(reports, name), "utf8");
  const report: Report = JSON.parse(await read("report.json"));
  return { report, stdout, read, violations: report.invariants.flatMap(({ violations }) => violations) };
}

test("a service that fails every third request after a lost connection fails", async () => {
  const { report, violations } = await run("never-recovers", "database-crash");
  expect(report.verdict).toBe("fail");
  expect(violations.map(({ invariant }) => invariant)).toContain("service-recovers");
  expect(report.causes).toHaveLength(1);
});

test("a service that commits after its response loses the effect at a fault before the commit", async () => {
  const { violations, stdout } = await run("commits-late", "fault-before-commit");
  expect(
    violations.map(({ invariant }) => invariant),
    stdout,
  ).toContain("acknowledged-effect-exists");
});

test.each(["dead-connections", "slow-reconnect"])(
  "%s passes, and every report counts its errors",
  async (behaviour) => {
    const { report, stdout, read } = await run(behaviour, "database-crash");
    expect(report.verdict, stdout).toBe("pass");
    const [first] = report.excused ?? [];
    for (const text of [stdout, await read("report.md"), await read("report.html")]) {
      expect(text).toContain(`errors excused: ${first?.errors} `);
    }
  },
);

test("the lock of a frozen replica is advice without a lease", async () => {
  const { report, stdout } = await run("shared-row", "expired-lease");
  expect(report.verdict, stdout).toBe("pass");
  expect(report.notes).toContainEqual(expect.stringContaining("waited for its database locks"));
});

test("the same lock violates a documented lease, and nothing else", async () => {
  const { report, violations } = await run("shared-row", "expired-lease", 1_000);
  expect(report.causes).toHaveLength(1);
  for (const { message } of violations) expect(message).toContain("outlasts the lease of 1000 ms");
});

test("a service that retries a refused statement passes", async () => {
  const { report, stdout } = await run("retries-inside", "retries-after-failure");
  expect(report.verdict, stdout).toBe("pass");
});

test.each([
  ["lease", "pass"],
  ["lease-without-fence", "fail"],
])("a held statement waits for its paused replica, so %s gets the verdict %s", async (behaviour, verdict) => {
  const { report, stdout } = await run(behaviour, "expired-lease", 1_000);
  expect(report.verdict, stdout).toBe(verdict);
});
