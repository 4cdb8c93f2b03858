import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { idemproof } from "../../../dev/testing/command.ts";
import { writeTargetFolder } from "../../../dev/testing/target-folder.ts";
import { ticketTarget } from "../../../dev/testing/ticket-target.ts";

const TARGETS = join(import.meta.dirname, "..", "..", "..", "..", "..", "targets");
const membership = { request: { path: "/memberships", body: { name: "${operation}", fee: 900 } } };
const run = { request: { path: "/cron/billing", body: { unused: "${operation}" } } };

test.concurrent.for([
  ["examples/box-office", 0],
  ["zoo/runs-overlap", 1],
] as const)(
  "two requests of a group that take whatever is due: %s exits with %i",
  { timeout: 180_000 },
  async ([name, expected], { onTestFinished }) => {
    const folder = await mkdtemp(join(tmpdir(), "idemproof-due-items-"));
    onTestFinished(() => rm(folder, { recursive: true, force: true }));
    const command = `exec ${process.execPath} ${join(TARGETS, name, "server.mjs")}`;
    await writeTargetFolder(folder, {
      start: { command, env: { PORT: "${port}", DATABASE_URL: "${postgres}" }, replicas: 2 },
      operations: { first: run, second: run },
      related: { billing: { setup: { membership }, same: ["first", "second"] } },
      effects: undefined,
    });
    const options = ["--quick", "--no-minimise", "--report-dir", join(folder, "reports")];
    const { code, stdout } = await idemproof(["run", folder, ...options]);
    expect(code, stdout).toBe(expected);
    expect(stdout).toContain("the members of billing handle whatever is due");
  },
);

test("two scheduled operations under different locks handle an item twice", async (context) => {
  const folder = await mkdtemp(join(tmpdir(), "idemproof-due-items-"));
  context.onTestFinished(() => rm(folder, { recursive: true, force: true }));
  await writeTargetFolder(folder, ticketTarget("pair", "races"));
  const options = ["--quick", "--bail", "--no-minimise", "--report-dir", join(folder, "reports")];
  const { code, stdout } = await idemproof(["run", folder, ...options]);
  expect(code, stdout).toBe(1);
  expect(stdout).toMatch(/cron\+task: after .* rows in sales is 2\. After cron, then task it is 1/);
});
