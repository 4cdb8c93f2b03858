import { expect, test } from "vitest";
import { assignmentsIn } from "./env-files.ts";
import { TEST_SECRET, variablesFor } from "./variables.ts";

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

test.each([
  ["5$ off", "5$ off"],
  ["${SHOP}-$SHOP", "north-north"],
  ["with ${JWT_SECRET}", `with ${TEST_SECRET}`],
  ["${SHOP}-${UNKNOWN}", undefined],
  ["${UNKNOWN:-a}", undefined],
  ["$(whoami)", undefined],
])("the value %j of an env file is proposed as %j", (written, proposed) => {
  const lines = assignmentsIn(`SHOP=north\nJWT_SECRET=mine\nLABEL=${written}`);
  const assignments = lines.map(([name, value]) => ({ name, value, file: ".env", mayBeLoaded: true }));
  const variables = variablesFor([], assignments, { libraries: "" }, false);
  expect(variables.find(({ name }) => name === "LABEL")?.value).toBe(proposed);
});
