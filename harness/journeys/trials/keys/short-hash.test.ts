import { createHash } from "node:crypto";
import fc from "fast-check";
import { expect, test } from "vitest";
import { renamingWords, shortHashes, wordsIn } from "./short-hash.ts";

const digest = (key: string) => createHash("sha512").update(key).digest();
const table = { rows: new Map(), key: ["name"] };

function found(store: (key: string) => string, [key, twin]: readonly [string, string]) {
  const words = (one: string, at: string) =>
    wordsIn([{ place: "keys", table, id: "", before: undefined, after: { name: store(one), at } }], one);
  return shortHashes([words(key, "12:00:00.100001"), words(key, "12:00:00.300003")], words(twin, "12:00:00.200002"));
}

const KEYS = fc.tuple(fc.uuid(), fc.uuid()).filter(([one, other]) => one !== other);
const SEEDED = { seed: 1, numRuns: 50 };

test.each<[string, (key: string) => string]>([
  ["hex", (key) => `idem:ann:${digest(key).toString("hex", 0, 4)}`],
  ["bytes", (key) => `\\x${digest(key).toString("hex", 0, 4)}`],
  ["a signed number", (key) => String(digest(key).readInt32BE())],
  ["base 36", (key) => digest(key).readUInt32BE().toString(36)],
  ["a shard and a slot", (key) => `${digest(key)[0]}:${digest(key).readUIntBE(1, 3)}`],
  ["a number beside the key", (key) => `${digest(key).readUInt32BE()} ${key}`],
  ["a number in JSON, twice", (key) => JSON.stringify(Array(2).fill(digest(key).readUInt32BE()))],
])("finds a hash of 32 bits as %s", (_, store) => {
  fc.assert(
    fc.property(KEYS, (keys) => {
      expect(renamingWords(found(store, keys))(store(keys[0])).replace(...keys)).toBe(store(keys[1]));
    }),
    SEEDED,
  );
});

test.each<[string, (key: string) => string]>([
  ["the key", (key) => key],
  ["64 bits as hex", (key) => digest(key).toString("hex", 0, 8)],
  ["64 bits as a number", (key) => String(digest(key).readBigInt64BE())],
  ["two numbers of 32 bits", (key) => `${digest(key).readUInt32BE()} ${digest(key).readUInt32BE(4)}`],
])("finds no short hash in %s", (_, store) => {
  fc.assert(
    fc.property(KEYS, (keys) => void expect(found(store, keys)).toEqual([])),
    SEEDED,
  );
});
