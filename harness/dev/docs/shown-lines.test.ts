import { expect, test } from "vitest";
import { missingLines, refreshed } from "./shown-lines.ts";

const OUTPUT = `One order took effect twice
    key 72b93997-aa01 got 1,200 responses in 950 ms
FAIL  9 checks hold, 1 violated; 106 attempts
`;

test("numbers, ids, units of time, and spacing may differ", () => {
  expect(missingLines("key 0c1d-77 got 3   responses in 1.2 s\n\nOne order took effect twice\n", OUTPUT)).toEqual([]);
});

test.each(["PASS  9 checks hold, 1 violated; 106 attempts", "One order took effect", "PASS …"])(
  "%s is missing",
  (line) => expect(missingLines(line, OUTPUT)).toEqual([line]),
);

test("a line that is cut needs only its beginning", () => {
  expect(missingLines("FAIL  12 checks hold, …", OUTPUT)).toEqual([]);
});

test("only a missing line is replaced, by the most similar one, and a cut line stays cut", () => {
  const shown = "One order was made twice\n\nkey 1 got 2 responses in 3 s\nPASS  4 checks hold, …\n";
  expect(refreshed(shown, OUTPUT)).toBe(
    "One order took effect twice\n\nkey 1 got 2 responses in 3 s\nFAIL  9 checks hold, …\n",
  );
});
