import { crc32 } from "node:zlib";
import { expect, test } from "vitest";
import { JsonStore } from "./json-store.ts";

test("equal values share an index, and values with the same checksum do not", () => {
  const [one, other] = ["plumless", "buckeroo"];
  expect(crc32(JSON.stringify(one))).toBe(crc32(JSON.stringify(other)));
  const store = new JsonStore<string>();
  const long = "ü€𝄞".repeat(1_000);
  expect([one, other, long, one, other, long].map((value) => store.indexOf(value))).toEqual([0, 1, 2, 0, 1, 2]);
  store.close();
  store.indexOf("later");
  expect(store.all()).toEqual([one, other, long, "later"]);
});
