import { expect, test } from "vitest";
import { mistakesIn, targetText } from "../../dev/testing/target-text.ts";

test.each<[string, string, string]>([
  ["nothing", "", "1:1: found an empty value (null), expected a map with name and operations"],
  ["only a comment", "# later\n", "1:1: found an empty value (null), expected a map with name and operations"],
  ["a list", "- a\n- b\n", '1:1: found ["a","b"], expected a map with name and operations'],
  ["text", "orders\n", '1:1: found "orders", expected a map with name and operations'],
  ["a tab", "name: a\nstart:\n\tcommand: x\n", "3:1: found a tab, expected spaces: YAML is indented with spaces only"],
  [
    "a name such as ${port} without quotes in a map in braces",
    targetText({ start: "start: { command: node server.js, env: { PORT: ${port}, URL: ${postgres} }, ready: GET / }" }),
    '2:48: found ${port} without quotes within { } or [ ], expected quotes around the whole text, such as "${port}"',
  ],
  [
    "such a name inside an unquoted text",
    targetText({ start: "start: { command: node server.js --port ${port}, ready: GET / }" }),
    '2:41: found ${port} without quotes within { } or [ ], expected quotes around the whole text, such as "${port}"',
  ],
  ["an open quote", 'name: "a\n', '2:1: found invalid YAML: Missing closing "quote'],
  [
    "a colon in text",
    "name: a: b\n",
    "1:7: found a second colon in one line, expected quotes around text that holds a colon and a space",
  ],
  ["two documents", `${targetText()}\n---\nname: b\n`, "8:1: found a second document (---), expected one"],
  [
    "a name twice",
    targetText({ rest: "name: again" }),
    '8:1: found the name "name" a second time in one map, expected it once',
  ],
  ["a tag", targetText({ name: "name: !env NAME" }), "1:7: found a tag (Unresolved tag: !env), expected plain YAML"],
  [
    "an alias without anchor",
    targetText({ name: "name: *other" }),
    "1:7: found the alias *other, expected its anchor &other before it",
  ],
  [
    "a merge of text",
    targetText({ more: "    <<: create" }),
    "7:9: <<: found a value, expected an alias of a map such as *name",
  ],
  [
    "an alias inside its anchor",
    targetText({ more: "    equal: &a [*a]" }),
    "1:1: found values nested more than 64 deep",
  ],
  ["deep nesting", `name: ${"[".repeat(50_000)}`, "1:1: found values nested more than 64 deep"],
  ["deep compact nesting", `name:\n${"- ".repeat(50_000)}a`, "1:1: found values nested more than 64 deep"],
])("a file with %s gets a message in plain words", async (_, content, expected) => {
  expect(await mistakesIn(content)).toContain(expected);
});

test("a small file that aliases expand to gigabytes is refused before it is expanded", async () => {
  const levels = Array.from(
    "bcdefgh",
    (name, index) => `${name}: &${name} [${Array(9).fill(`*${"abcdefg"[index]}`).join(", ")}]`,
  );
  expect(await mistakesIn(`a: &a [x, x, x]\n${levels.join("\n")}\n`)).toEqual([
    "1:1: found more than 100 values made by aliases (*name), expected a plain file",
  ]);
});

test("a syntax error leads to a few short messages, whatever the parser reports after it", async () => {
  const mistakes = await mistakesIn('import a from "b";\nconst x = { y: 1,\n  z: [2 };\n'.repeat(40));
  expect(mistakes.length).toBeLessThanOrEqual(6);
  for (const mistake of mistakes) expect(mistake.length).toBeLessThan(200);
});
