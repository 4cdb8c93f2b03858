import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../dev/testing/command.ts";
import { temporaryFiles } from "../dev/testing/temporary-files.ts";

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

/** A repository whose program prints its arguments and its PATH. */
const ECHO = {
  "ann/tool.git/package.json": '{"name":"idemproof","version":"1.0.0"}',
  "ann/tool.git/dist/harness/cli/main.js": "console.error(JSON.stringify([process.argv.slice(6), process.env.PATH]))",
};

function step(directory: string, inputs: Readonly<Record<string, string>>) {
  const env = {
    RUNNER_TEMP: directory,
    GITHUB_ACTION_PATH: join(directory, "ann/tool.git"),
    GITHUB_PATH: join(directory, "path"),
    GITHUB_SERVER_URL: `file://${directory}`,
    IDEMPROOF_TARGET: "target.yaml",
    ...inputs,
  };
  return runProcess(join(PROJECT, ".github", "action", "run.sh"), [], { directory, env });
}

test("an open quote in the arguments ends the step before the run", async () => {
  const { code, stderr } = await step(await temporaryFiles(ECHO), { IDEMPROOF_ARGUMENTS: "--quick --only 'a" });
  expect(stderr).toContain("has an open quote");
  expect(code).toBe(2);
});

test("the service and later steps get the PATH of the job, while Idemproof keeps its own Node.js", async () => {
  const directory = await temporaryFiles({ ...ECHO, "job/node": "#!/bin/sh\nexit 9" });
  const job = join(directory, "job");
  const { stderr } = await step(directory, { IDEMPROOF_JOB_PATH: job, IDEMPROOF_ARGUMENTS: "--known 'a b'\n$HOME" });
  expect(JSON.parse(stderr)).toEqual([["--known", "a b", "$HOME"], `${job}:${process.env["PATH"]}`]);
  expect(await readFile(join(directory, "path"), "utf8")).toBe(`${job}\n`);
});

test.for(["ann/tool", ""])(
  "`version` comes from the action's repository %j, or else from its clone",
  { tags: "git" },
  async (repository) => {
    const directory = await temporaryFiles(ECHO);
    const script =
      "git init && git add -f . && git -c user.name=ann -c user.email=ann@example.com commit -m one && git tag v1 && rm -r dist";
    await runProcess("sh", ["-c", script], { directory: join(directory, "ann/tool.git") });
    const origin = repository === "" ? {} : { IDEMPROOF_REPOSITORY: repository, GITHUB_ACTION_PATH: directory };
    const ran = await step(directory, { ...origin, IDEMPROOF_VERSION: "v1", IDEMPROOF_ARGUMENTS: "--quick" });
    expect(ran).toMatchObject({ code: 0, stderr: expect.stringContaining('[["--quick"],') });
  },
);
