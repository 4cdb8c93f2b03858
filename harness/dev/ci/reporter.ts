/** Ends a test run with the reasons for its skips, and gives CI the result of each test and the time of each file. */
import type { Reporter, TestCase, TestModule } from "vitest/node";
import { counted } from "../../core/counted.ts";
import type { Need } from "./needs.ts";
import { CI_SEED, NIGHTLY } from "./part.ts";
import { recordResult } from "./results.ts";

export function closingReporter(missing: ReadonlyMap<string, Need>): Reporter {
  const lackedBy = (test: TestCase): readonly Need[] => test.tags.flatMap((tag) => missing.get(tag) ?? []);
  return {
    onTestRunEnd(modules: readonly TestModule[]) {
      const tests = modules.flatMap(({ children }) => [...children.allTests()]);
      for (const test of tests.filter((one) => !isLeft(one))) recordTest(test, lackedBy(test));
      for (const file of modules) recordFile(file, (test) => isLeft(test) && !lackedBy(test).some(hasOwnStep));
      const left = tests.filter(isLeft).length;
      if (left > 0) process.stdout.write(`To run ${counted(left, "nightly test")}: unset IDEMPROOF_CI_SEED.\n`);
      const lacking = tests.filter((test) => lackedBy(test).length > 0);
      if (lacking.length === 0) return;
      const advice = new Set(lacking.flatMap(lackedBy).map((need) => need.advice));
      process.stdout.write(`To run ${counted(lacking.length, "skipped test")}: ${[...advice].join("; ")}.\n`);
    },
  };
}

function isLeft({ tags }: TestCase): boolean {
  return CI_SEED !== null && tags.includes(NIGHTLY);
}

function hasOwnStep(need: Need): boolean {
  return need.hasOwnStep === true;
}

function recordFile(file: TestModule, isNamed: (left: TestCase) => boolean): void {
  const name = file.relativeModuleId;
  const tests = [...file.children.allTests()];
  const left = tests.filter(isNamed).length;
  if (left > 0) recordResult("left", `${name}: ${left} of ${counted(tests.length, "test")}`);
  if (file.errors().length > 0) recordResult("failed", name);
  recordResult("file", `${Math.round(file.diagnostic().duration / 1000)} ${name}`);
}

function recordTest(test: TestCase, lacked: readonly Need[]): void {
  // That step runs the test, or the summary names the step as skipped or left out.
  if (lacked.some(hasOwnStep)) return;
  const name = `${test.module.relativeModuleId} > ${test.fullName}`;
  const { state, errors } = test.result();
  const { refusal } = test.meta();
  if (test.diagnostic()?.retryCount) recordResult("retried", `${name}: ${errors?.[0]?.message.slice(0, 200)}`);
  if (state === "skipped" && isSkipForbidden(lacked)) {
    process.stdout.write(`FAIL ${name}: skipped, but IDEMPROOF_TEST_SKIPS=fail requires every test to run\n`);
    recordResult("failed", `${name}: did not run`);
    process.exitCode = 1;
  } else {
    recordResult(state === "pending" ? "failed" : state, refusal ? `${name}: not retried, ${refusal}` : name);
  }
}

function isSkipForbidden(lacked: readonly Need[]): boolean {
  return process.env["IDEMPROOF_TEST_SKIPS"] === "fail" && !lacked.some(({ dependsOnHost }) => dependsOnHost);
}
