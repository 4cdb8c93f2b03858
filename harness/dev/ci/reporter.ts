/**
 * A Vitest reporter that prints why tests were skipped. For CI, it records each test's result and each file's duration.
 */
import type { Reporter, TestCase, TestModule } from "vitest/node";
import { counted } from "../../core/counted.ts";
import { NEEDS, type Need } from "./needs.ts";
import { recordResult } from "./results.ts";
import { recordCosts, type TimedFile } from "./test-costs.ts";
import type { LeftOut } from "./test-turns.ts";

export function closingReporter(missing: ReadonlyMap<string, Need>, leftOut: LeftOut): Reporter {
  const lackedBy = (test: TestCase): readonly Need[] => test.tags.flatMap((tag) => missing.get(tag) ?? []);
  // Another CI step runs such a test, or the summary lists that step as skipped or left out.
  const hasOtherStep = (test: TestCase): boolean => lackedBy(test).some(({ hasOwnStep }) => hasOwnStep);

  function recordFile(file: TestModule): void {
    const path = file.relativeModuleId;
    const names = leftOut.get(path) ?? [];
    const tests = [...file.children.allTests()].filter((test) => !hasOtherStep(test));
    const left = tests.filter((test) => test.result().state === "skipped" && names.includes(test.fullName));
    for (const test of tests) if (!left.includes(test)) recordTest(test, lackedBy(test));
    if (left.length > 0) recordResult("left", `${path}: ${left.length} of ${counted(tests.length, "test")}`);
    if (file.errors().length > 0) recordResult("failed", path);
    recordResult("file", `${Math.round(file.diagnostic().duration / 1000)} ${path}`);
  }

  return {
    onTestRunEnd(modules: readonly TestModule[]) {
      for (const file of modules) recordFile(file);
      const tests = modules.flatMap(({ children }) => [...children.allTests()]);
      const lacking = tests.filter((test) => lackedBy(test).length > 0);
      if (lacking.length === 0) return;
      const advice = new Set(lacking.flatMap(lackedBy).map((need) => need.advice));
      process.stdout.write(`To run ${counted(lacking.length, "skipped test")}: ${[...advice].join("; ")}.\n`);
    },
  };
}

export function costReporter(project: string): Reporter {
  return { onTestRunEnd: (modules) => recordCosts(project, modules.filter((file) => file.ok()).map(timed)) };
}

function timed(file: TestModule): TimedFile {
  const tests = [...file.children.allTests()].map((test) => {
    // A test in its own CI step has the whole machine, so its time is not comparable with the others.
    const isMeasured = test.result().state === "passed" && !test.tags.some((tag) => NEEDS[tag]?.hasOwnStep);
    return { name: test.fullName, ...(isMeasured && { seconds: (test.diagnostic()?.duration ?? 0) / 1000 }) };
  });
  return { path: file.relativeModuleId, seconds: file.diagnostic().duration / 1000, tests };
}

function recordTest(test: TestCase, lacked: readonly Need[]): void {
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
