import fc from "fast-check";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { parseYaml } from "./yaml-pieces.ts";

test("pieces give the same value as the whole text", () => {
  const name = fc.constantFrom("a", "b: c", "/x/{id}", "200", "- d", "#e", "long name");
  const text = fc.constantFrom("one", "a:\n  b: 1\n# c\n\n", "x: y", "", "- z", "word ".repeat(30));
  const { value } = fc.letrec((tie) => ({
    value: fc.oneof({ maxDepth: 4 }, text, fc.array(tie("value"), { maxLength: 3 }), fc.dictionary(name, tie("value"))),
  }));
  const property = fc.property(fc.dictionary(name, value), fc.boolean(), fc.nat(200), (map, indentSeq, size) => {
    const yaml = stringify(map, { indentSeq });
    expect(parseYaml(yaml, size)).toEqual(parse(yaml));
  });
  fc.assert(property, { numRuns: 150 });
});

test("an alias finds its anchor in another piece, and a mistake has its line", () => {
  expect(parseYaml("a: &x\n  b: 1\nc:\n  <<: *x\n", 5)).toEqual({ a: { b: 1 }, c: { b: 1 } });
  expect(() => parseYaml("a: 1\nb: 2\nc: [\n", 5)).toThrow("line 4");
});
