import { expect, test } from "vitest";
import * as ids from "./ids.ts";

const ID = "3f2b8c1e-7a4d-4e6f-9b0a-5c1d2e3f4a50";
const HEX = ID.replaceAll("-", "");

test("a UUID is the whole text, with its dashes, in either case", () => {
  expect([ID, ID.toUpperCase(), HEX, `ord_${ID}`, `${ID}0`].filter(ids.isUuid)).toEqual([ID, ID.toUpperCase()]);
});

test("only 32 hexadecimal digits get dashes", () => {
  expect([HEX, `${HEX}0`, "17"].map(ids.withUuidDashes)).toEqual([ID, `${HEX}0`, "17"]);
});

test("UUIDs and hashes are found inside a text, and long numbers are not", () => {
  expect(`a/${ID}/${HEX}/${"1".repeat(24)}`.match(ids.RANDOM_ID)).toEqual([ID, HEX]);
});

test("an opaque id is long enough, and has a letter and a digit", () => {
  const texts = ["ord_8Fk2x9Qa", "ord_8Fk2x9Q", "123456789012", "subscription", "2024-02-29T10"];
  expect(texts.filter((text) => ids.isOpaqueId(text, 12))).toEqual(["ord_8Fk2x9Qa"]);
});

test.each([ids.RANDOM_WORD, ids.CLIENT_MADE_ID, ids.ID_IN_CALL, ids.ID_IN_RESPONSE])(
  "%s matches a UUID, but no time, amount, or sentence",
  (pattern) => {
    const texts = [ID, "2024-02-29T10:00:00Z", "19.99", "order 17 has been paid"];
    expect(texts.filter((text) => pattern.test(text))).toEqual([ID]);
  },
);

test("the name of an id column ends with the word id", () => {
  const names = ["id", "host_id", "hostId", "order_uuid", "userid", "paid", "identity"];
  expect(names.filter(ids.isIdColumn)).toEqual(names.slice(0, 4));
  expect(names.filter(ids.mayNameId)).toEqual(names.slice(0, 6));
});
