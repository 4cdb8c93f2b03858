import { expect, test } from "vitest";
import { withKeyInBody } from "../model/target/payload.ts";
import { filledBody } from "../model/target/payload-format.ts";
import { withHashesAt } from "../model/target/personal-data.ts";
import { fieldIn, isValidPattern, withField } from "./field.ts";

test("a pattern reads and replaces only the group of its first match", () => {
  const body = "<a>a</a><a>b</a>";
  expect(fieldIn(body, "<a>(.*?)</a>")).toBe("a");
  expect(withField(body, "<a>(.*?)</a>", "$&")).toBe("<a>$&</a><a>b</a>");
});

test("a pattern has exactly one group", () => {
  expect(["a", "(a", "(a)(b)", "(a)\\", "(?:a)(b)"].filter(isValidPattern)).toEqual(["(?:a)(b)"]);
});

test("values and keys are escaped for the format of their body", () => {
  expect(filledBody('{"a":"${id}","b":"${name} ${id}"}', { id: 7, name: '"' })).toBe('{"a":7,"b":"\\" 7"}');
  expect(filledBody("<a>${name}</a>", { name: "<&&amp;" })).toBe("<a>&lt;&amp;&amp;</a>");
  expect(withKeyInBody("<k></k>", "<k>(.*?)</k>", "a<")).toBe("<k>a&lt;</k>");
});

test("personal data is hashed in every match of a pattern", () => {
  expect(withHashesAt("<n>Ann</n><n>Tom</n>", ["<n>(.*?)</n>"])).toMatch(/^(<n>\[hash \w+\]<\/n>){2}$/);
});
