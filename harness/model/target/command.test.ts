import { expect, test } from "vitest";
import { gistOf } from "./command.ts";

test.each([
  [
    "Error: Cannot find module 'run.js'\n    at load {\n  error: 'inner'\n}\n\nNode.js v20",
    "Error: Cannot find module 'run.js'",
  ],
  ["Traceback:\n  raise error\nKeyError: 'URL'\n(Background on this error at: a page)\n", "KeyError: 'URL'"],
  ["charged 1\ncharged 2\n", "charged 2"],
  ["", ""],
])("the gist of an output is its last error, or else its last line: %j", (output, gist) => {
  expect(gistOf(output)).toBe(gist);
});
