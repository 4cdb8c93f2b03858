import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import { randomOf } from "../../core/random.ts";
import { weaknessOf } from "./key-pattern.ts";

const random = randomOf(1);
const digits = (length: number, radix = 16) =>
  Array.from({ length }, () => random.below(radix).toString(radix)).join("");
type Maker = (at: number, count: number) => string;

function weaknessOfKeys(make: Maker) {
  const times = Array.from({ length: 20 }, (_, count) => 1_798_000_000_000 + 917 * count);
  return weaknessOf(times.map((at, count) => ({ key: make(at, count), at: at + 40 })));
}

test.each<[string, Maker]>([
  ["UUIDv4", () => `${digits(8)}-${digits(4)}-4${digits(3)}-a${digits(3)}-${digits(12)}`],
  ["UUIDv7", (at) => `0${at.toString(16)}-7${digits(3)}-a${digits(3)}-${digits(12)}`],
  ["the time and six random characters", (at) => `${at}${digits(6, 10)}_${digits(6, 36)}`],
  ["a counter and a random part", (_, count) => `order-${count}-${digits(16)}`],
])("keys made of %s are unguessable", (_, make) => {
  expect(weaknessOfKeys(make)).toBeNull();
});

test.each<[string, Maker]>([
  ["are all the same", () => "8e03978e-40d5-43e8-bc93-6894a57f9324"],
  ["count upwards", (_, count) => `order-${count}-of-the-online-shop`],
  ["count upwards", (at) => at.toString(36)],
  ["are the time", (at, count) => `${4000 + 7 * count}-${at}${digits(6, 10)}`],
  ["are the time", (at) => new Date(at).toISOString()],
  ["are UUIDs made from the time", () => `${digits(8)}-e1f2-11f1-a${digits(3)}-0242ac120002`],
  ["are hashes", (_, count) => createHash("md5").update(String(count)).digest("hex")],
  ["differ in at most 13 bits", () => `key-${digits(4, 10)}`],
])("weak keys %s", (words, make) => {
  expect(weaknessOfKeys(make)).toContain(words);
});
