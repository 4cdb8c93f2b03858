import { expect, test } from "vitest";
import { neutral } from "../../contracts/neutral.ts";
import { meantStatus } from "../inner-error.ts";
import type { Responded } from "../operation.ts";
import { namesTheKey, saysInProgress } from "../retry-signal.ts";
import { frameOf } from "./frame.ts";
import { ASSUMED, Refusals } from "./refusals.ts";
import type { Cause, RouteSample } from "./samples.ts";

type Idle = Partial<Record<Cause, object>>;

function got(body: object, status = 200): Responded {
  return { kind: "responded", status, headers: {}, body: { text: JSON.stringify(body), bytes: 1 } };
}

function route(success: object, idle: Idle = {}, { status = 200, again = success } = {}): RouteSample {
  return {
    successes: [got(success), got(again)],
    idle: Object.entries(idle).map(([cause, body]) => ({ cause: cause as Cause, response: got(body, status) })),
  };
}

function taught(...routes: RouteSample[]): Refusals {
  const refusals = new Refusals(neutral);
  refusals.learn(new Map(routes.map((one, at) => [String(at), one])));
  return refusals;
}

const statuses = (refusals: Refusals, ...bodies: object[]) =>
  bodies.map((one) => meantStatus(refusals.marked(got(one))));
const RESULT = { n: 7, v: 300 };

test.each<[string, (result: object) => object, (code: number, text: string) => object]>([
  ["the code 0", (d) => ({ c: 0, m: "好", d }), (c, m) => ({ c, m, d: null })],
  ["the code 200", (d) => ({ c: 200, d }), (c, m) => ({ c, m })],
  ["the code 10000", (d) => ({ c: 10000, ...d }), (c, m) => ({ c, m })],
  ['the code "0000"', (d) => ({ c: "0000", d }), (c) => ({ c: `E${c}` })],
  ['the code "OK"', (d) => ({ c: "OK", ...d }), (_, m) => ({ c: m.toUpperCase().replace(" ", "_") })],
  ["a flag", (d) => ({ q: true, d }), (_, m) => ({ q: false, m })],
  ["a flag for errors", (d) => ({ q: false, d }), (c) => ({ q: true, e: { c } })],
  ["the flag 1", (d) => ({ q: 1, d }), (_, m) => ({ q: 0, m })],
  ["a nested code", (d) => ({ h: { v: "1.0", r: { c: "S" } }, d }), (c) => ({ h: { v: "1.0", r: { c: `F${c}` } } })],
  [
    "a flag below a constant code",
    (d) => ({ c: 200, b: { q: true, d } }),
    (c, m) => ({ c: 200, b: { q: false, c, m } }),
  ],
  [
    "JSON-RPC",
    (result) => ({ jsonrpc: "2.0", id: 0, result }),
    (_, message) => ({ jsonrpc: "2.0", id: 0, error: { code: -32000, message } }),
  ],
  ["an error member", (d) => d, (_, fel) => ({ fel })],
  ["a list of errors", (d) => ({ d, f: [] }), (c, m) => ({ d: null, f: [{ c, m }] })],
  ["no code in a success", (d) => ({ d }), (c, m) => ({ m, c })],
  ["the code 500 for each refusal", (d) => ({ c: 200, d }), (_, m) => ({ c: 500, m })],
])("an envelope with %s gives each refusal the status of its cause", (_, yes, no) => {
  const idle = { failed: no(9001, "internt fel"), invalid: no(1001, "fel belopp"), repeat: no(1002, "redan betald") };
  const refusals = taught(route(yes(RESULT), idle), route(yes({ k: 1 })));
  const others = [no(7777, "aldrig sedd"), yes({ n: 8, v: 0 }), yes({})];
  expect(statuses(refusals, ...Object.values(idle), ...others)).toEqual([500, 400, 409, 400, 200, 200]);
});

test("a repeat with the code of an error is one, unless refusals have that code too", () => {
  const idle = { failed: { c: 9, m: "kaputt" }, invalid: { c: 1, m: "falsch" }, repeat: { c: 9, m: "doppelt" } };
  const both = [idle, { ...idle, mismatch: { c: 9, m: "anderer Betrag" } }];
  expect(both.flatMap((one) => statuses(taught(route({ c: 0, d: RESULT }, one)), idle.repeat))).toEqual([500, 409]);
});

test("a code that mirrors HTTP keeps its meaning, and only another one is assumed", () => {
  const refusals = taught(route({ c: 201, d: RESULT }, { failed: { c: 500 }, invalid: { c: 422 } }));
  expect(statuses(refusals, { c: 402 }, { c: 503 }, { c: 200, d: RESULT })).toEqual([402, 503, 200]);
  expect(refusals.marked(got({ c: 77 }), ASSUMED.error).learned).toEqual({ status: 500, code: "77", isAssumed: true });
});

test.each<[string, object, Idle]>([
  ["loses its id", { q: true, n: 7 }, { failed: { q: true, n: null } }],
  ["adds a warning", { q: true, n: 7 }, { failed: { q: true, w: "db" }, invalid: { q: true, w: "db" } }],
  ["counts nothing", { q: true, count: 1 }, { failed: { q: true, count: 0 } }],
  ["takes it for a duplicate", { s: "ny", n: 7 }, { failed: { s: "dubblett" }, repeat: { s: "dubblett" } }],
])("a handler that swallows an error and %s has not said no", (_, success, idle) => {
  expect(taught(route(success, idle)).hasEnvelope).toBe(false);
});

test("a swallowed error stays a success beside routes that report theirs", () => {
  const swallowed = { c: 0, d: { n: 0 }, w: "senare" };
  const refusals = taught(
    route({ c: 0, d: RESULT }, { failed: swallowed }),
    route({ c: 0, d: RESULT }, { failed: { c: 9 } }),
  );
  expect(statuses(refusals, swallowed, { c: 9 })).toEqual([200, 500]);
});

test("a request that has nothing to do is not refused", () => {
  const none = { removed: 0 };
  expect(
    taught(route({ removed: 1 }, { invalid: none, repeat: none }), route(RESULT, { repeat: { again: true } }))
      .hasEnvelope,
  ).toBe(false);
});

test("a field that also holds the state of an object says no only without that object", () => {
  const refusals = taught(route({ s: "pago", ...RESULT }, { failed: { s: "erro", m: "sem banco" } }));
  expect(statuses(refusals, { s: "estornado", ...RESULT }, { s: "negado", m: "sem saldo" })).toEqual([200, 400]);
});

test("a replay with a code of its own and the whole result is a success", () => {
  const repeat = { c: 1, d: RESULT };
  expect(statuses(taught(route({ c: 0, d: RESULT }, { repeat, failed: { c: 9 } })), repeat, { c: 2 })).toEqual([
    200, 400,
  ]);
});

test("a duration is no code, even if the successes agree on it", () => {
  for (const ms of [3, 4]) {
    const sample = route({ ms: 3, d: RESULT }, { failed: { ms: 1, e: "nej tack" } }, { again: { ms, d: RESULT } });
    expect(statuses(taught(sample), { ms: 9, d: RESULT }, { ms: 3, e: "nej tack" })).toEqual([200, 500]);
  }
});

test("a 400 means 'in progress' only if no other cause gets it", () => {
  const [busy, other] = [{ m: "em andamento" }, { m: "outro valor" }];
  const read = (idle: Idle, body: object) => taught(route(RESULT, idle, { status: 400 })).marked(got(body, 400));
  expect(
    [busy, other, { m: "sem saldo" }].map((one) => saysInProgress(read({ "in-flight": busy, mismatch: other }, one))),
  ).toEqual([true, false, false]);
  expect(namesTheKey(read({ mismatch: other }, other))).toBe(true);
  expect(saysInProgress(read({ "in-flight": busy, declined: busy }, busy))).toBe(false);
});

test("other words under the code of 'in progress' do not ask to wait", () => {
  const refusals = taught(route(RESULT, { "in-flight": { c: 4000, m: "em andamento" } }, { status: 400 }));
  expect(saysInProgress(refusals.marked(got({ c: 4000, m: "sem saldo" }, 400)))).toBe(false);
});

test("the setting replaces the experiment", () => {
  const [named, none] = [new Refusals(neutral, { pointer: "/c", success: ["0", "9"] }), new Refusals(neutral, "none")];
  expect(statuses(named, { c: 503 })).toEqual([503]);
  for (const one of [named, none]) one.learn(new Map([["a", route({ c: 0, d: RESULT }, { failed: { c: 9 } })]]));
  expect([named, none].map((one) => statuses(one, { c: 9 }, { c: 1 }))).toEqual([
    [200, 400],
    [200, 200],
  ]);
});

test("an id that is new in a refusal too names the attempt", () => {
  const success = got({ c: 0, x: "a1b2c3d4e5f6a", y: "f1e2d3c4b5a69", d: RESULT });
  expect(frameOf(success, [got({ c: 5, x: "9f8e7d6c5b4a3", y: "f1e2d3c4b5a69" })])).toEqual(["/c", "/x"]);
});
