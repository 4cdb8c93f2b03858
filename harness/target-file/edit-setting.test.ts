import { expect, test } from "vitest";
import { withSetting } from "./edit-setting.ts";

const [KNOWN, COMMENT] = ["known: known.json", "a reason"];
const LINE = `${KNOWN} # ${COMMENT}`;

test.each<[string, string, BufferEncoding]>([
  ["# mine\nname: a # too\n", `# mine\nname: a # too\n${LINE}\n`, "utf8"],
  ["\ufeffname: a\r\nsize: small", `\ufeffname: a\r\nsize: small\r\n${LINE}\r\n`, "utf8"],
  ["---\n  name: a\n...\n", `---\n  name: a\n  ${LINE}\n...\n`, "utf8"],
  ['{\n  "name": "a"\n}\n', '{\n  "known": "known.json",\n  "name": "a"\n}\n', "utf8"],
  ["name: a # café\n", `name: a # café\n${LINE}\n`, "latin1"],
  ["\ufeffname: a\r\n", `\ufeffname: a\r\n${LINE}\r\n`, "utf16le"],
])("the key is added to %j, and every other byte stays", (before, after, encoding) => {
  expect(withSetting(Buffer.from(before, encoding), KNOWN, COMMENT)).toEqual(Buffer.from(after, encoding));
});

test("a file whose meaning would change is not edited", () => {
  expect(withSetting(Buffer.from("- name: a\n"), KNOWN)).toBeUndefined();
});

const edited = (text: string, line: string, comment?: string) =>
  withSetting(Buffer.from(text), line, comment)?.toString();

test.each([
  ["a flow list", "tables:\n  ignore: [a] # mine\n", "tables:\n  ignore: [a, b] # mine # why\n"],
  [
    "a block list",
    "tables:\n  ignore:\n    - a # mine\nname: x\n",
    "tables:\n  ignore:\n    - a # mine\n    - b # why\nname: x\n",
  ],
  ["an earlier answer", "tables.ignore: [a]\nname: x\n", "tables.ignore: [a, b] # why\nname: x\n"],
  ["a single name", "tables: { ignore: a }\n", "tables: { ignore: [a, b] } # why\n"],
  ["an empty list", "tables.ignore: []\n", "tables.ignore: [b] # why\n"],
  ["JSON", '{ "tables": { "ignore": ["a"] } }', '{ "tables": { "ignore": ["a", "b"] } }'],
  [
    "a list that another key shares",
    "tables:\n  ignore: &logs [a]\n  sometimes: *logs\n",
    "tables:\n  ignore: &logs [a]\n  sometimes: *logs\ntables.ignore: [a, b] # why\n",
  ],
])("a name is added to %s", (_, before, after) => {
  expect(edited(before, "tables.ignore: [b]", "why")).toBe(after);
});

test("a new answer replaces the earlier one, and an equal one changes nothing", () => {
  const before = "journeys:\n  smoke:\n    routes:\n      POST /pay: once\n";
  expect(edited(before, "journeys.smoke.routes.POST /pay: allowed")).toBe(before.replace("once", "allowed"));
  expect(edited(before, "journeys.smoke.routes.POST /pay: once", "why")).toBe(before);
});

test("a nested line leaves the other settings of its section", () => {
  const before = "work: { redelivers: true }\ndependencies:\n  mail: { preset: smtp }\n";
  expect(edited(before, "dependencies: { mail: { atMostOnce: true } }")).toBe(
    `${before}dependencies.mail.atMostOnce: true\n`,
  );
  expect(edited(before, "work: { comesBackMs: 0 }")).toBe(`${before}work.comesBackMs: 0\n`);
});

test("a reason cannot add a setting", () => {
  expect(edited("name: a\n", "tables.count: [b]", "ok\nname: b\r\u0085\u2028\x1b[2J")).toBe(
    "name: a\ntables.count: [b] # ok name: b [2J\n",
  );
});

test.each(["\n", "\r\n", "\r"])("a second answer joins the list of the first, in lines that end in %j", (end) => {
  const text = (items: string) => `name: a${end}tables.count: [${items}]${end}`;
  expect(withSetting(Buffer.from(text("a")), "tables.count: [b]")?.toString()).toBe(text("a, b"));
});
