import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import type { DescribedTarget } from "../target/target.ts";
import { digestOf } from "./replay-settings.ts";

const order = { request: { method: "POST", path: "/orders", body: { amount: 1 } }, success: [201] };
const alice = { headers: { authorization: "Bearer alice-token" } };
const bob = { headers: { authorization: "Bearer bob-token" } };

function described(changes: object = {}): DescribedTarget {
  const file = {
    name: "orders",
    urls: ["http://127.0.0.1:1"],
    http2: ["http://127.0.0.1:2"],
    callers: { alice, bob },
    operations: { order },
    ...changes,
  };
  return parseTarget(file, ".", (complaints) => new Failure("usage", JSON.stringify(complaints)));
}

test("a key with a default that a later release adds does not change the hash of a target", () => {
  const target = described();
  const later = { ...target.file, batch: { size: 1 } };
  expect(digestOf({ ...target, file: later, contract: { ...target.contract, leaseMs: 1 } })).toBe(digestOf(target));
});

test.each([
  ["name", { name: "shop" }],
  ["addresses", { urls: ["http://127.0.0.1:3"], http2: ["http://127.0.0.1:4"] }],
  ["secrets of its callers", { callers: { alice: { headers: { authorization: "Bearer renewed-token" } }, bob } }],
])("the hash of a target stays the same with other %s", (_, changes) => {
  expect(digestOf(described(changes))).toBe(digestOf(described()));
});

test.each([
  ["another body", { operations: { order: { ...order, request: { ...order.request, body: { amount: 2 } } } } }],
  ["another contract", { contract: { leaseMs: 1 } }],
  ["another order of its callers", { callers: { bob, alice } }],
  ["one more replica", { urls: ["http://127.0.0.1:1", "http://127.0.0.1:3"] }],
])("the hash of a target changes with %s, since the plans do", (_, changes) => {
  expect(digestOf(described(changes))).not.toBe(digestOf(described()));
});

test("the hash of a target stays the same when its file gains the sandbox, so its open failures can be replayed", () => {
  const start = { command: "run ${port}", ready: "GET /" };
  const started = (more: object) => described({ urls: undefined, http2: undefined, start: { ...start, ...more } });
  expect(digestOf(started({ sandbox: { allow: [9080] } }))).toBe(digestOf(started({})));
  expect(digestOf(started({ replicas: 3 }))).not.toBe(digestOf(started({})));
});
