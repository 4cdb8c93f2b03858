/** Ends a test run with one line about missing needs, and gives CI the result of each test. */
import type { Reporter, TestCase, TestModule } from "vitest/node";
import { counted } from "../../core/counted.ts";
import type { Need } from "./needs.ts";
import { recordResult } from "./results.ts";

export function closingReporter(missing: ReadonlyMap<string, Need>): Reporter {
  const lackedBy = (test: TestCase): readonly Need[] => test.tags.flatMap((tag) => missing.get(tag) ?? []);
  return {
    onTestRunEnd(modules: readonly TestModule[]) {
      const tests = modules.flatMap(({ children }) => [...children.allTests()]);
      for (const test of tests) recordTest(test, lackedBy(test));
      for (const file of modules) if (file.errors().length > 0) recordResult("failed", file.relativeModuleId);
      const lacking = tests.filter((test) => lackedBy(test).length > 0);
      if (lacking.length === 0) return;
      const advice = new Set(lacking.flatMap(lackedBy).map((need) => need.advice));
      process.stdout.write(`To run ${counted(lacking.length, "skipped test")}: ${[...advice].join("; ")}.\n`);
    },
  };
}

function recordTest(test: TestCase, lacked: readonly Need[]): void {
  const name = `${test.module.relativeModuleId} > ${test.fullName}`;
  const { state, errors } = test.result();
  const { accusation } = test.meta();
  if (test.diagnostic()?.retryCount) recordResult("retried", `${name}: ${errors?.[0]?.message.slice(0, 200)}`);
  if (state === "skipped" && isSkipForbidden(lacked)) {
    process.stdout.write(`FAIL ${name}: skipped, but IDEMPROOF_TEST_SKIPS=fail requires every test to run\n`);
    recordResult("failed", `${name}: did not run`);
    process.exitCode = 1;
  } else {
    recordResult(state === "pending" ? "failed" : state, accusation ? `${name}: not retried, ${accusation}` : name);
  }
}

function isSkipForbidden(lacked: readonly Need[]): boolean {
  return process.env["IDEMPROOF_TEST_SKIPS"] === "fail" && !lacked.some(({ dependsOnHost }) => dependsOnHost);
}
