import { expect, test } from "vitest";
import { failureCountIn, firstErrorIn } from "./test-results.ts";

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

test.each([
  ["pytest", "ERROR collecting\n    raise KeyError(key)\nE   KeyError: 'DB_HOST'\n==== 1 error", "KeyError: 'DB_HOST'"],
  [
    "pydantic",
    "E   pydantic.ValidationError: 1 error\nE   smtp_host\n",
    "pydantic.ValidationError: 1 error\nsmtp_host",
  ],
  ["Jest", "  ● Test suite failed to run\n\n    JWT_KEY is required\n\n  TypeError: later", "JWT_KEY is required"],
  [
    "node --test",
    "not ok 1\n  error: 'expected 201, got 400'\n  stack: |-\n# fail 1",
    "error: 'expected 201, got 400'",
  ],
  ["a shell", "> jest\nsh: 1: jest: not found\n", "sh: 1: jest: not found"],
])("the first error is found in the output of %s", (_, output, error) => {
  expect(firstErrorIn(output)).toBe(error);
});
