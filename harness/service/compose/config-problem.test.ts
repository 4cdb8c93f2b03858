import { expect, test } from "vitest";
import { configProblem } from "./config-problem.ts";

// Each case begins with an error message that Compose 5 prints.
test.each([
  [
    'failed to read /shop/.env: line 3: unterminated quoted value "hunter2',
    "/shop/.env:3: Compose cannot read this line or one above it (unterminated quoted value), expected NAME=value",
  ],
  [
    'failed to read /shop/.env: line 1: unexpected character "?" in variable name "\\xff\\xfeA\\x00=\\x00h\\x00"',
    "/shop/.env: found UTF-16, which Compose cannot read: save the file as UTF-8",
  ],
  ["couldn't find env file: /shop/test.env\n", "found no file /shop/test.env: create it, or correct its path"],
  [
    "error while interpolating services.api.environment.A: required variable KEY is missing a value: need",
    expect.stringContaining("likely fix: the compose file uses KEY without a value. Export it"),
  ],
])("the error %j of Compose gets its fix, and shows no value", (stderr, problem) => {
  expect(configProblem({ message: "failed" }, stderr)).toEqual(problem);
});
