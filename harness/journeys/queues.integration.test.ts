// @module-tag toxiproxy
import { expect, test } from "vitest";
import { idemproof } from "../dev/testing/command.ts";
import { studioTarget } from "../dev/testing/studio-target.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

test.each([
  [
    "a job that stays claimed fails if its next run does harm",
    "unguarded",
    "work-statement-fails",
    1,
    ["wallets.balance changed twice", "put it back into its queue"],
  ],
  [
    "a job that stays claimed without a lease and without its work fails",
    "no-lease",
    "work-killed",
    1,
    ["wallets.balance"],
  ],
  [
    "a lease without a sweep and a repeat of a confirmed mail are questions",
    "mails",
    "work-killed,late-calls-fail",
    3,
    ["work: { redelivers: true }", "dependencies.mail.atMostOnce: false"],
  ],
])("%s", { timeout: 200_000 }, async (_, bug, only, expected, texts) => {
  const { code, stdout, stderr } = await run(bug, only);
  expect(code, stdout + stderr).toBe(expected);
  for (const text of texts) expect(stdout).toContain(text);
});

test("a job that credits once passes if its queue redelivers", { timeout: 200_000 }, async () => {
  const { code, stdout, stderr } = await run("none", "work-killed", { work: { redelivers: true } });
  expect(code, stdout + stderr).toBe(0);
});

test("a job that is freed after its last attempt does not pass", { timeout: 200_000 }, async () => {
  const { code, stdout, stderr } = await run("one-try", "work-killed", { work: { redelivers: true } });
  expect(code, stdout + stderr).toBe(3);
  expect(stdout).toContain("no attempt left");
});

async function run(bug: string, only: string, more = {}) {
  const { start, ...rest } = studioTarget("", { BUG: bug }, "queue");
  const journeys = { smoke: { command: `${start.command} test` } };
  const target = { ...rest, start: { ...start, replicas: 1 }, journeys, ...more };
  const directory = await temporaryFiles({ "target.yaml": JSON.stringify(target) });
  return idemproof(["run", "target.yaml", "--quick", "--only", only], { directory });
}
