import { expect, test } from "vitest";
import type { Sighting } from "../../../service/statements/own-statements.ts";
import type { SeenStatement } from "../../../service/store-proxy/moments.ts";
import { readStatement } from "../../../service/store-proxy/statement.ts";
import { leavesEffectOpen, ownAndElsewhere, plainWritesOf } from "./plain-writes.ts";

function seen(name: string, isSplitCommit = false): SeenStatement {
  return { name, statement: readStatement(name), hasKey: false, isPublished: name === "commit", isSplitCommit };
}

const [order, key, commit] = [seen("insert into orders values (1)"), seen("update keys set a = 1"), seen("commit")];
const commits = (...all: SeenStatement[]) =>
  plainWritesOf(all, ["orders"]).map((one) => `${one.isEffect ? "effect" : "key"} ${one.commit}`);

test("writes of one transaction share a commit", () => {
  expect(commits(order, key, commit)).toEqual(["effect 1", "key 1"]);
});

test("a write on another connection commits alone, even in the middle of a transaction", () => {
  expect(commits(order, key, seen("commit", true), commit)).toEqual(["key 1", "effect 2"]);
});

test("two databases on one server are told apart", () => {
  const to = (login: string, one: SeenStatement) => ({
    ...one,
    facts: { database: "postgres", login, faults: [], isInTransaction: true },
  });
  const databases = (ofKey: string) =>
    plainWritesOf([to("shop", order), to("shop", commit), to(ofKey, key), to(ofKey, commit)], []).map(
      ({ database }) => database,
    );
  expect(databases("keys")).toEqual(["postgres (shop)", "postgres (keys)"]);
  expect(databases("shop")).toEqual([undefined, undefined]);
});

test("an unnamed write to another database belongs to the request, unless a timer sends it too", () => {
  const at = (database: string, whose: string, write: SeenStatement) =>
    [write, commit].map((one) => ({ ...one, whose, facts: { database } }) as Sighting);
  const [own, other] = [at("postgres.shop", "named", order), at("postgres.keys", "anonymous", key)];
  const both = [...own, ...other];
  expect(ownAndElsewhere({ first: both, second: both, idle: [] })).toEqual(both);
  expect(ownAndElsewhere({ first: both, second: both, idle: other })).toEqual(own);
});

test("nothing is recorded if two transactions were open at once, or a commit was not seen", () => {
  expect(commits(order, key, commit, commit)).toEqual([]);
  expect(commits(key, commit, order)).toEqual([]);
});

test("a response comes before its commit only if the key and an effect are still open", () => {
  const keyed = (one: SeenStatement) => ({ ...one, hasKey: true });
  const isOpen = (...all: SeenStatement[]) => leavesEffectOpen(all, ["orders"]);
  expect(isOpen(keyed(key), commit, order, keyed(key))).toBe(true);
  expect(isOpen(keyed(order))).toBe(true);
  expect(isOpen(order, keyed(key), commit)).toBe(false);
  expect(isOpen(order, keyed(key), seen("rollback"))).toBe(false);
  // The response is stored after it was sent, or a worker has begun.
  expect(isOpen(order, commit, keyed(key))).toBe(false);
  expect(isOpen(keyed(key), commit, order)).toBe(false);
});
