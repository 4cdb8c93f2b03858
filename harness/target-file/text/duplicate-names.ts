/** Finds names that occur twice in a map. The parser's own check compares every pair of names, which can take minutes. */
import { type Document, isScalar, visit, YAMLParseError } from "yaml";

export function duplicateNames(document: Document): readonly YAMLParseError[] {
  const errors: YAMLParseError[] = [];
  visit(document, {
    Map(_, { items }) {
      const names = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0, end = 0] = key.range ?? [];
        if (names.has(key.value)) errors.push(new YAMLParseError([start, end], "DUPLICATE_KEY", "a duplicate name"));
        names.add(key.value);
      }
    },
  });
  return errors;
}
