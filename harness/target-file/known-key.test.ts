import { expect, test } from "vitest";
import { withKnownKey } from "./known-key.ts";

const LINE = "known: known.json # accepted failures; only new ones fail a run";

test.each<[string, string, BufferEncoding]>([
  ["# mine\nname: a # too\n", `# mine\nname: a # too\n${LINE}\n`, "utf8"],
  ["\ufeffname: a\r\nsize: small", `\ufeffname: a\r\nsize: small\r\n${LINE}\r\n`, "utf8"],
  ["---\n  name: a\n...\n", `---\n  name: a\n  ${LINE}\n...\n`, "utf8"],
  ['{\n  "name": "a"\n}\n', '{\n  "known": "known.json",\n  "name": "a"\n}\n', "utf8"],
  ["name: a # café\n", `name: a # café\n${LINE}\n`, "latin1"],
  ["\ufeffname: a\r\n", `\ufeffname: a\r\n${LINE}\r\n`, "utf16le"],
])("the key is added to %j, and every other byte stays", (before, after, encoding) => {
  expect(withKnownKey(Buffer.from(before, encoding), "known.json")).toEqual(Buffer.from(after, encoding));
});

test("a file whose meaning would change is not edited", () => {
  expect(withKnownKey(Buffer.from("- name: a\n"), "known.json")).toBeUndefined();
});
