import { expect, test } from "vitest";
import { sketchedRequests } from "../../../../dev/testing/recording-sketch.ts";
import { keyOwners, otherBodies, ruleOfBody } from "./recorded-payloads.ts";

test("field-by-field spares a further body only if each of its changes has a trial", () => {
  const bodies = [{}, { a: 1 }, { a: 2 }, { b: 1 }, { c: 1 }, { a: 1, b: 1 }, { a: 1, d: 1 }];
  const [own, ...donors] = sketchedRequests([
    { path: "/pay", key: "own" },
    ...bodies.map((body) => ({ path: "/pay", key: "other", body })),
  ]);
  const listed = otherBodies(own, donors, ["a", "b", "c"]);
  expect(listed.map(({ rule, other }) => rule?.id ?? other.otherField)).toEqual([
    "a",
    "b",
    "c",
    "field-by-field",
    "body",
  ]);
  expect(listed.every(({ other }) => other.request.headers["idempotency-key"] === "own")).toBe(true);
});

test("invalid-body needs a refusal", () => {
  expect((["refused", "same", "other"] as const).map((one) => ruleOfBody(one)?.id)).toEqual([
    "invalid-body",
    "same-effect",
    undefined,
  ]);
});

test("like-key leaves one key for each earlier route, user, and equal body", () => {
  const all = sketchedRequests([
    { path: "/holds", key: "a" },
    { path: "/holds", key: "b", token: "bob" },
    { path: "/holds", key: "c", body: { amount: 1 } },
    { path: "/holds", key: "d" },
    { path: "/pay", key: "e" },
    { path: "/tips", key: "f" },
    { path: "/pay", key: "g", token: "bob" },
    { path: "/pay", key: "own" },
    { path: "/later", key: "h" },
  ]);
  expect(keyOwners(all[7], all).map(({ owner, rule }) => rule?.id ?? owner.key)).toEqual([
    "like-key",
    "b",
    "c",
    "d",
    "f",
    "g",
  ]);
});
