import { createHash } from "node:crypto";
import { expect, test } from "vitest";
import type { Attempt } from "../../model/target/operation.ts";
import { CallLog } from "./call-log.ts";
import { namesInText } from "./names.ts";
import type { Landing } from "./owners.ts";
import { settledCalls } from "./settled-calls.ts";

const markerOf = (name: string): string => `ip01234567-${name.repeat(16)}`;
const keyOf = (name: string): string => `${name.repeat(8)}-0000-4000-8000-000000000000`;

/** Operations are named by one letter from a to f. */
function environment() {
  const log = new CallLog(true, () => false);
  return {
    log,
    request(name: string, replica = 0) {
      const attempt = {
        operation: name,
        reference: markerOf(name),
        key: keyOf(name),
        endpoint: "pay",
        request: { path: "/pay" },
        payload: { kind: "original" },
      } as Attempt;
      const land = log.owners.request(attempt, replica);
      return (kind: Landing["kind"] = "final", text = "") => land({ kind, text });
    },
    call(text = "", key: string | null = null, replica = 0) {
      const route = { dependency: "mail", route: "POST /send", noun: "call", isGuarded: false };
      const call = log.add({ ...route, key, digest: text, replica, names: namesInText(text) });
      call.result = "executed";
      log.end(call);
    },
    settled: (isAwaited = true) => settledCalls(log, new Map([["POST /send at mail", isAwaited]])),
    ties(isAwaited = true) {
      return this.settled(isAwaited).map(({ tie }) => tie && `${tie.owner.reference.at(-1)} by ${tie.by}`);
    },
  };
}

test("among several operations in flight, a marker, a key, or its hash names the one that called", () => {
  const world = environment();
  world.request("a");
  world.request("b");
  for (const text of [markerOf("a"), `pay_${keyOf("b")}`, createHash("sha256").update(keyOf("a")).digest("hex"), ""])
    world.call(text);
  expect(world.ties()).toEqual(["a by name", "b by name", "a by name", null]);
});

test("a call after the response that names two operations is not given to the one in flight", () => {
  const world = environment();
  world.request("a")();
  world.request("b");
  world.call(`${keyOf("a")} ${keyOf("b")}`);
  expect(world.ties(true)).toEqual(["b by name"]);
  expect(world.ties(false)).toEqual([null]);
});

test.each(["7:", "41|/pay|"])("one call shows that the provider key is a hash of %s and the key", (before) => {
  const world = environment();
  const call = (name: string): void => {
    const key = createHash("sha256")
      .update(before + keyOf(name))
      .digest("hex");
    world.call(key, key);
  };
  const a = world.request("a");
  call("a");
  a();
  for (const name of ["b", "c"]) world.request(name);
  for (const name of ["c", "b", "d"]) call(name);
  expect(world.ties()).toEqual(["a by name", "c by name", "b by name", null]);
});

test("a call without names belongs to the only operation in flight at its replica", () => {
  const world = environment();
  world.request("a", 0);
  world.request("b", 1);
  world.call("", null, 1);
  expect(world.ties()).toEqual(["b by flight"]);
});

test("an id in a later response ties a call, unless other responses have it too", () => {
  const world = environment();
  const [a, b] = [world.request("a"), world.request("b")];
  world.call("order a1b2c3d4e5f6a7");
  world.call("user 9f8e7d6c5b4a39");
  a("final", "a1b2c3d4e5f6a7 9f8e7d6c5b4a39");
  b("final", "9f8e7d6c5b4a39");
  expect(world.ties()).toEqual(["a by id", null]);
});

test("a call is not tied to the operation in flight while the handler of another may still run", () => {
  const world = environment();
  world.request("a")("abandoned");
  world.request("b");
  world.call();
  expect(world.ties()).toEqual([null]);
});

test("calls that come after their responses, or from a background job, are not tied by what is in flight", () => {
  const world = environment();
  const land = world.request("a");
  world.call();
  expect([world.ties(true), world.ties(false)]).toEqual([["a by flight"], [null]]);
  land();
  world.call();
  expect(world.ties()).toEqual([null, null]);
});

test.each([
  ["final", "b by flight", markerOf("a")],
  ["error", "a by provider-key", undefined],
] as const)("after a %s response, a second call with that provider key is of %s", (kind, tie, sharedWith) => {
  const world = environment();
  const land = world.request("a");
  world.call("", "k");
  land(kind);
  world.request("b");
  world.call("", "k");
  expect([world.ties()[1], world.settled()[1]?.sharedWith?.reference]).toEqual([tie, sharedWith]);
});

test("a call with the marker belongs to the setup until the operation has begun", () => {
  const world = environment();
  const land = world.log.owners.setup(markerOf("a"), "pay", 0);
  world.call(markerOf("a"));
  land({ kind: "final", text: "" });
  world.request("a");
  world.call(markerOf("a"));
  expect(world.settled().map(({ tie }) => tie?.owner.isSetup)).toEqual([true, false]);
});

test("of two operations with one key, a call belongs to the one whose success has its id", () => {
  const tieIf = (isAcknowledged: boolean, other: string) => {
    const world = environment();
    const [a, b] = ["a", "b"].map((name) => {
      const attempt = { operation: name, reference: markerOf(name), key: keyOf("a"), endpoint: "pay" };
      return world.log.owners.request({ ...attempt, request: {}, payload: { kind: "original" } } as Attempt, 0);
    });
    world.call(`${keyOf("a")} ${keyOf("f")}`);
    a?.({ kind: "final", text: other });
    b?.({ kind: "final", text: keyOf("f"), isAcknowledged });
    return world.ties()[0];
  };
  expect([tieIf(true, keyOf("a")), tieIf(true, keyOf("f")), tieIf(false, "")]).toEqual(["b by id", null, null]);
});
