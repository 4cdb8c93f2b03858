import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, row, set } from "../../dev/testing/trial-sketch.ts";
import { NEW_KEY } from "../../model/run/key-use.ts";
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { reviewTrial } from "./route-judge.ts";

const order = () => row("orders", { total: "30" });
const levelOf = (route: RouteGroup, trial: RouteTrial) => reviewTrial(route, trial).level;
const variation = (told: string, end = {}) =>
  played(
    told,
    [order(), order()],
    { kind: "variation", sent: ["A", `A ${NEW_KEY}`] },
    { expects: [["A"], ["A", "B"]], ...end },
  );

test.each([
  ["its own id", { "/id": "1" }, "right"],
  ["the id of the second operation", { "/id": "2" }, "failure"],
  ["the present state, with both ids", { "/id": "2", "/older/0/id": "1" }, "right"],
])("after a request with another key, a retry gets %s", (_, ids, level) => {
  const success = (member: string, some: object) => ({ member, status: 201, reading: "success", ids: some });
  const responses = [success("A", { "/id": "1" }), success("B", { "/id": "2" })];
  const route = group({ A201: [order()], "A201 B201": [order(), order()] }, KEYED);
  expect(levelOf(route, variation("A201 B201", { responses, repeat: success("A", ids) }))).toBe(level);
});

test("a provider key of two different calls fails only if the second client gets a success", () => {
  const clean = played(
    "A201 B201",
    [order(), order()],
    { kind: "clean" },
    { mismatchedCalls: ["POST /mails at mail"] },
  );
  const route = group({ A201: [order()] }, KEYED, [clean]);
  expect([levelOf(route, variation("A201 B201")), levelOf(route, variation("A201 B422"))]).toEqual([
    "failure",
    "right",
  ]);
});

test("a priced row in a table that only errors write is a question, and a second order a failure", () => {
  const route = group({ A201: [order()], "A201 A201": [order()] }, KEYED);
  const levels = [row("t", { amount: "19.99" }), order()].map((extra) =>
    levelOf(route, played("A500 A201", [order(), extra], FAULT)),
  );
  expect(levels).toEqual(["question", "failure"]);
});

test("a request beyond a limit may store its refusal under its own key, but only once", () => {
  const evidence = { holdsKey: ["t"], keyRecords: ["t"], polled: [], transient: [], caches: [], numbers: {} };
  const route = group({ A201: [order(), row("t")] }, { ...KEYED, evidence });
  const end = {
    expects: [["A"]],
    identity: { family: "limit" },
    repeat: { member: "A", status: 201, reading: "success" },
  };
  const levelWith = (rows: number) =>
    levelOf(
      route,
      played("A201 B402", [order(), ...Array.from({ length: rows }, () => row("t"))], { kind: "repeat" }, end),
    );
  expect([levelWith(2), levelWith(3)]).toEqual(["note", "failure"]);
});

test.each([
  ["n", { at: "<today>" }, "question"],
  ["n", {}, "failure"],
  ["points", { at: "<today>" }, "failure"],
])("a replay that adds one to users.%s beside %j is a %s", (column, more, level) => {
  const after = (tries: string) => [
    order(),
    { ...set(column, "0", tries, "users"), cells: { [column]: tries, ...more } },
  ];
  const route = group({ A201: after("1"), "A201 A201": after("2") }, KEYED);
  expect(levelOf(route, played("A201 A201", after("2"), { kind: "repeat" }))).toBe(level);
});

test("a late replay that counts a visit is a question too, although its time stays on the same day", () => {
  const after = (tries: string) => [order(), { ...set("n", "0", tries, "users"), cells: { n: tries, at: "<today>" } }];
  const route = group({ A201: after("1"), "A201 A201": after("2") }, KEYED);
  const late = played("A201", [set("n", "1", "2", "users")], { kind: "repeat" }, { expects: [[]] });
  expect(levelOf(route, late)).toBe("question");
});

test.each([
  ["1", "2", "right"],
  ["2", "2", "failure"],
  ["1", "1", "failure"],
])("two users with one key retry in the order of their requests, and get the ids %s and %s: %s", (ofA, ofB, level) => {
  const sent = ["A", "B as the user of C", "A", "B as the user of C"];
  const ids = ["1", "2", ofA, ofB];
  const responses = sent.map((member, at) => ({ member, status: 201, reading: "success", ids: { "/id": ids[at] } }));
  const route = group({ A201: [order()], "A201 B201": [order(), order()] }, KEYED);
  expect(levelOf(route, { ...variation("", { responses }), sent })).toBe(level);
});

test.each([
  ["header", { isPlainError: true }, "failure"],
  ["header", {}, "right"],
  ["field", { isPlainError: true }, "right"],
] as const)("with a key in a %s, the error %j for another payload is judged as %s", (onceBy, more, level) => {
  const sent = ["A", "A with another total"];
  const responses = [
    { member: "A", status: 201, reading: "success" },
    { member: sent[1], status: 500, reading: "unknown", ...more },
  ];
  const route = group({ A201: [order()], "A201 A201": [order()] }, { ...KEYED, onceBy: { A: onceBy } });
  expect(levelOf(route, played("", [order()], { kind: "variation", sent }, { responses, expects: [["A"]] }))).toBe(
    level,
  );
});
