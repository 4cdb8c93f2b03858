import fc from "fast-check";
import { expect, test } from "vitest";
import { bodyFields, fieldText } from "./request-fields.ts";

test("spaces and the order of names do not change the fields of JSON", () => {
  const property = fc.property(fc.dictionary(fc.string(), fc.jsonValue()), (value) => {
    const other = JSON.stringify(Object.fromEntries(Object.entries(value).reverse()), null, 2);
    expect(bodyFields(other, "")).toEqual(bodyFields(JSON.stringify(value), ""));
  });
  fc.assert(property, { seed: 1 });
});

test("numbers that JavaScript rounds to one value stay apart", () => {
  expect(bodyFields('{"a":9007199254740993}', "")).not.toEqual(bodyFields('{"a":9007199254740992}', ""));
});

test("the fields of a form have pointers", () => {
  expect(fieldText(bodyFields("metadata%5Border%5D=a+b", "application/x-www-form-urlencoded"), "/metadata/order")).toBe(
    "a b",
  );
});

test("a new boundary does not make another request", () => {
  const sent = (boundary: string) =>
    bodyFields(`--${boundary}\r\n\r\nfile\r\n--${boundary}--`, `multipart/form-data; boundary=${boundary}`);
  expect(sent("x1")).toEqual(sent("y2"));
});
