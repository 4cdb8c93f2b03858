import { expect, test } from "vitest";
import { assignmentsIn } from "./env-files.ts";

test.each([
  ["A=“b c”", "b c"],
  ["A=‘b c’ # mine", "b c"],
  ['export A="b";', "b"],
  ['declare -x A="b"', "b"],
  ["$env:A = 'b'", "b"],
  ['A="one\\ntwo \\"three\\""', 'one\ntwo "three"'],
  ['A="C:\\files"', "C:\\files"],
  ["A='one\\ntwo'", "one\\ntwo"],
])("the line %j of an env file sets A to %j", (line, value) => {
  expect(assignmentsIn(line)).toEqual([["A", value]]);
});
