import { join } from "node:path";
import { expect, test } from "vitest";
import { redirectWarnings } from "../../core/warning.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { readKnown } from "./report-file.ts";

test.each([
  [{ trials: ["a\u00a0repeat"] }, ["known.json:2:14: found a non-breaking space (U+00A0)"]],
  [{ operation: "POST /orders\u200b" }, ["known.json:2:27: found an invisible character (U+200B)"]],
  [{ trials: ["a repeat"], operation: "POST /bücher", note: 'see "ticket"\u00a012' }, []],
])("a known file opens, and a hidden character in a name gets a warning: %j", async (fields, expected) => {
  const entry = { ...fields, invariant: "ends-as-clean-sequence", scenarios: ["journey"] };
  const directory = await temporaryFiles({
    "known.json": `\ufeff{ "format": 1, "failures": [\n${JSON.stringify(entry)}\n] }`,
  });
  const warnings: string[] = [];
  using _ = redirectWarnings((text) => warnings.push(text));
  expect(await readKnown(join(directory, "known.json"))).toMatchObject({ failures: [entry] });
  expect(warnings).toEqual(expected.map((text) => expect.stringContaining(text)));
});
