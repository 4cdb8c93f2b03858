import { expect, test } from "vitest";
import { escaped, escapedLines } from "./escaped.ts";

test.each([
  ["a\r\n::error::b", "a\\r\\n::error::b"],
  ["  ::error::b", "  \\x3a:error::b"],
  ["a ##[error]b ##vso[task.complete]", "a \\x23#[error]b \\x23#vso[task.complete]"],
  ["\u001b[2J\u009b\u202e\u2028", "\\x1b[2J\\u009b\\u202e\\u2028"],
  ["::1 größe::text 💳", "::1 größe::text 💳"],
])("%j is printed as %j", (text, printed) => {
  expect(escaped(text)).toBe(printed);
});

test("a quoted log keeps its lines, and none of them is a CI command", () => {
  expect(escapedLines("log:\r\n\t::error::x\r::error::y")).toBe("log:\n    \\x3a:error::x\\r::error::y");
});
