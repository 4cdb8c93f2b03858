import { expect, test } from "vitest";
import { failureCountIn } from "./test-results.ts";

test.each([
  ["Ran 91 tests in 2.0s\n\nFAILED (failures=1, errors=2, skipped=4, expected failures=5)", 3],
  ["FAILED tests/test_a.py::test_b - 7 errors\n===== 2 failed, 50 passed, 1 error in 3.21s =====", 3],
  ["Test Suites: 1 failed, 2 total\nTests:       \u001b[31m56 failed\u001b[0m, 243 passed, 299 total", 56],
  ["  12 passing (3s)\n  4 failing\n\n  1) orders", 4],
  ["# pass 3\n# fail 2", 2],
  ["50 passed in 3.21s", 0],
])("the summary %j has %i failing tests", (output, count) => {
  expect(failureCountIn(output)).toBe(count);
});
