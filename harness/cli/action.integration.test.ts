import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../dev/testing/command.ts";

test("the step of the GitHub Action runs a target, keeps quoted arguments together, and decides by its exit code", async () => {
  const directory = await mkdtemp(join(tmpdir(), "idemproof-action-"));
  const summary = join(directory, "summary.md");
  const env = {
    RUNNER_TEMP: directory,
    GITHUB_ACTION_PATH: PROJECT,
    GITHUB_ACTIONS: "true",
    GITHUB_STEP_SUMMARY: summary,
    IDEMPROOF_TARGET: "check-then-act",
    IDEMPROOF_ARGUMENTS: "--quick --rounds 1 --seed 7 --only 'duplicates-at-once,missing-key'",
    IDEMPROOF_VERSION: "",
  };
  const { code, stdout, stderr } = await runProcess(join(PROJECT, ".github", "action", "run.sh"), [], { env });
  expect(stdout).toContain("FAIL");
  expect(stderr).toContain("::error title=check-then-act");
  expect(await readFile(summary, "utf8")).toContain("check-then-act: fail");
  expect(await readdir(join(directory, "idemproof", "reports"))).toContain("junit.xml");
  expect(code).toBe(1);
  await rm(directory, { recursive: true });
});
