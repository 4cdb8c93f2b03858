import { join } from "node:path";
import { expect, test } from "vitest";
import { PROJECT, runProcess } from "../testing/command.ts";

const steps = (script: string) => runProcess("bash", ["-uc", `. .ci/steps.sh; begin; ${script}; summary`], {});

test.each([
  ["step a true", "1 passed, 0 failed", 0],
  ["step a false; step b true", "1 passed, 1 failed", 1],
  ["step a skip 'no engine'; step b true", "1 passed, 0 failed, 1 skipped", 0],
  [":", "0 passed, 0 failed", 1],
  ["f() { record passed x; record passed y; }; step a f", "2 passed, 0 failed", 0],
  ["f() { record passed x; false; }; step a f", "1 passed, 1 failed", 1],
  ["f() { record failed x; false; }; step a f", "0 passed, 1 failed", 1],
  ["f() { quiet_step x false; quiet_step y true; }; step a f", "1 passed, 1 failed", 1],
  ["quiet_step a false & quiet_step b true; wait", "1 passed, 1 failed", 1],
])("`%s` ends with %s", async (script, lastLine, exitCode) => {
  const { code, stdout } = await steps(script);
  expect([stdout.trim().split("\n").at(-1), code]).toEqual([lastLine, exitCode]);
});

test.each([
  [0, 1],
  [1, 1],
  [3, 2],
  [5, 1],
])("a run with exit code %i runs %i times, and the summary has its time and its retry", async (exitCode, times) => {
  const { stdout } = await steps(`step a retry_inconclusive sh -c 'echo ran; exit ${exitCode}'`);
  expect(stdout.match(/^ran$/gm)).toHaveLength(times);
  expect(stdout.includes("retried a: inconclusive")).toBe(times === 2);
  expect(stdout).toMatch(exitCode === 0 ? /\d+ s {2}passed +a$/m : /\d+ s {2}failed +a$/m);
});

test("the summary names the slowest files and what was left out, and counts neither", async () => {
  const { stdout } = await steps("f() { record file 2 fast; record file 10 slow; record left the zoo; }; step a f");
  expect(stdout).toMatch(/ 10 s {2}slow\n +2 s {2}fast\n== left out: .*all.*\n {2}the zoo\n/);
  expect(stdout).toMatch(/\n1 passed, 0 failed\n$/);
});

test("a step that takes turns draws each argument, and the summary names the seed", async () => {
  const { stdout } = await steps("for IDEMPROOF_CI_SEED in {0..11}; do is_turn 1 && one_of a b c; done");
  expect(stdout).toMatch(/^a\nb\nc\n== summary, .*IDEMPROOF_CI_SEED=11\n/);
});

test.each([
  [["check", "zo"], "", /found zo, expected .* zoo/],
  [["all", "zo"], "", /found zo, expected .* zoo/],
  [["check"], "1e3", /found IDEMPROOF_CI_SEED=1e3, expected a whole number/],
])("%j with the seed '%s' is refused before any step runs", async (args, IDEMPROOF_CI_SEED, message) => {
  const ran = await runProcess(join(PROJECT, ".ci/run"), args, { env: { IDEMPROOF_CI_SEED } });
  expect(ran).toEqual({ code: 2, stdout: "", stderr: expect.stringMatching(message) });
});
