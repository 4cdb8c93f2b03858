import { hash } from "node:crypto";
import { expect, test } from "vitest";
import { answer } from "../../../dev/testing/history-builder.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import { idsIn, OperationNames } from "./operation-names.ts";

const [A, B] = ["ip0-aaaaaaaaaaaaaaaa", "ip0-bbbbbbbbbbbbbbbb"];
const KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e01";
const OTHER_KEY = "3f1c0a52-7d1e-4c57-9a55-0d6a4f6b1e02";
const COMPACT = KEY.replaceAll("-", "");

const attempt = (reference: string, key: string) => ({ reference, key }) as Attempt;

function sent(...attempts: readonly Attempt[]): OperationNames {
  const names = new OperationNames("ip0");
  for (const one of attempts) names.note(one, null);
  return names;
}

function ownersIn(names: OperationNames, value: string): readonly string[] {
  return [...new Set(idsIn(value).flatMap((id) => names.ownerOf(id) ?? []))];
}

test.each([
  ...["md5", "sha1", "sha256", "sha512"].map((name) => [`its ${name}`, hash(name, KEY, "hex")]),
  ["a hash after a prefix", `idem_${hash("md5", KEY, "hex")}`],
  ["a hash in a binary column", `\\x${hash("sha256", KEY, "hex")}`],
  ["a UUID without hyphens", COMPACT],
  ["the bytes of a UUID", `\\x${COMPACT}`],
  ["the bytes of a UUID in upper case", `0x${COMPACT.toUpperCase()}`],
  ["the bytes of its text", `\\x${Buffer.from(KEY).toString("hex")}`],
])("a key names its operation as %s, unless two operations have that key", (_, value = "") => {
  expect(ownersIn(sent(attempt(A, KEY), attempt(B, OTHER_KEY)), value)).toEqual([A]);
  expect(ownersIn(sent(attempt(A, KEY), attempt(B, KEY)), value)).toEqual([]);
});

test("an id in a replayed response stays with the first operation of that key", () => {
  const names = sent();
  for (const reference of [A, B]) names.note(attempt(reference, KEY), answer(201, { id: "ord_1111111111" }));
  expect(names.ownerOf("ord_1111111111")).toBe(A);
  names.note(attempt(B, OTHER_KEY), answer(201, { id: "ord_1111111111" }));
  expect(names.ownerOf("ord_1111111111")).toBeUndefined();
});

test("an id belongs to the operation that succeeded, although the refusal of another payload had it first", () => {
  const names = sent();
  names.note(attempt(A, KEY), answer(409, { existing: "ord_1111111111" }));
  names.note(attempt(B, KEY), answer(201, { id: "ord_1111111111" }));
  expect(names.ownerOf("ord_1111111111")).toBe(B);
});

test("an id names its operation if only the Location header has it", () => {
  const names = sent();
  names.note(attempt(A, KEY), answer(201, {}, { location: "/orders/ord_1111111111" }));
  expect(names.ownerOf("ord_1111111111")).toBe(A);
});
