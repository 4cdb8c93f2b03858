import { expect, test } from "vitest";
import { isFreeText, type VariationName, variationsOf, variedValue } from "./payload-variation.ts";

test.each<[VariationName, unknown, unknown]>([
  ["fraction", 10, 10.4],
  ["fraction", 19.99, 19.994],
  ["sign", 10, -10],
  ["scale", 10, 1000],
  ["size", 10, 4294967306],
  ["case", "Blue book", "BLUE BOOK"],
  ["case", "BOOK", "book"],
  ["accent", "book", "b\u00f3ok"],
  ["space-after", "book", "book "],
  ["space-inside", "book", "b ook"],
])("%s: %j becomes %j", (name, value, other) => {
  expect(variedValue(value, name)).toBe(other);
});

test("two long texts differ in their last character alone", () => {
  const [long, longer] = [variedValue("book", "long"), variedValue("book", "longer")] as [string, string];
  expect(long).toHaveLength(300);
  expect(longer.slice(0, -1)).toBe(long);
});

test("a variation that would be the plain value is left out", () => {
  expect(variationsOf("/amount", 0)).toEqual(["fraction", "size"]);
  expect(variationsOf("/word", "rhythm")).not.toContain("accent");
});

test("texts with a form of their own are not varied", () => {
  const texts = ["${operation}", "2026-12-31", "a@example.com", "https://example.com", "19.99", "x"];
  expect(texts.filter((text) => isFreeText("/text", text))).toEqual([]);
  expect(isFreeText("/currency", "usd")).toBe(false);
  expect(isFreeText("/item", "book")).toBe(true);
});
