import { expect, test } from "vitest";
import { knownFileSchema } from "../../report/known-file.ts";
import { editedJson } from "./json-file.ts";

const fileWith = (line: string): string => `{\n\t"format": 1,\n\t"failures": [\n\t\t${line}\n\t]\n}\n`;

test("a known file may have a comment and a trailing comma", () => {
  const text = fileWith('// PAY-1\n\t\t{ "invariant": "a", "scenarios": ["b"] },');
  expect(editedJson(text, knownFileSchema)).toEqual({
    value: knownFileSchema.parse({ format: 1, failures: [{ invariant: "a", scenarios: ["b"] }] }),
  });
});

test("a mistake in a known file is named with its line", () => {
  expect(editedJson(fileWith('{ "invariant": "a", "scenarios": [], "notes": "" }'), knownFileSchema)).toEqual({
    mistakes: [expect.stringMatching(/^4:40: failures\.0\.notes: found the unknown name .* did you mean note\?$/)],
  });
});
