import { expect, test } from "vitest";
import { withInvalidLastItem } from "./invalid-item.ts";

const marked = { sku: "a", count: 1, note: "${operation}" };
const second = { sku: "b", count: 2, note: "b" };
const spoiled = (plain: unknown, invalid?: unknown) =>
  JSON.parse(withInvalidLastItem(JSON.stringify(plain), JSON.stringify(invalid) ?? null) ?? "null");

test("the last item is spoiled as the target file spoils the first", () => {
  expect(spoiled({ items: [marked, second] }, { items: [{ ...marked, sku: "" }, second] })).toEqual({
    items: [marked, { ...second, sku: "" }],
  });
});

test("a field that the invalid body leaves out is left out", () => {
  expect(spoiled([marked, second], [{ ...marked, sku: undefined }])).toEqual([marked, { count: 2, note: "b" }]);
});

test("the marked item stays valid, and no other item has its marker", () => {
  expect(spoiled({ cart: { tags: [{ a: 1 }], items: [second, marked] } }).cart.items).toEqual([
    second,
    marked,
    { sku: "a", count: -1, note: "last-item" },
  ]);
});

test("a body without a list of objects has no last item", () => {
  expect(spoiled({ amount: 1, tags: ["a"], items: [] })).toBeNull();
  expect(withInvalidLastItem("<order/>", null)).toBeNull();
});
