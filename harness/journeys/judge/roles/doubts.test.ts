import { describe, expect, test } from "vitest";
import { FAULT, group, KEYED, played, REFUSES, row } from "../../../dev/testing/trial-sketch.ts";
import type { RouteGroup, RouteTrial } from "../../../model/run/route-group.ts";
import type { StateChange } from "../../../model/run/state-changes.ts";
import { assess, levelOf } from "../assessment.ts";
import { callQuestions, routeQuestions } from "../repeat-question.ts";

const call = (route: string, cells = {}): StateChange => ({ place: `${route} at other`, kind: "call", cells });
const order = () => row("orders", { total: "30" });

function levelIn(judged: RouteGroup, trial: RouteTrial) {
  const assessment = assess(judged, trial);
  return assessment && levelOf(assessment);
}

describe("a call that a repeat makes again", () => {
  const levelAfter = (made: StateChange, facts = {}, others = [order()]) => {
    const twice = [...others, made, { ...made }];
    const judged = group({ A201: [...others, made], "A201 A201": twice }, { ...KEYED, ...facts });
    return levelIn(judged, played("A201 A201", twice, { kind: "repeat" }));
  };
  const FIRST = { firstCalls: ["POST /hook at other"] };

  test("is a question if it is named as a check, or comes before the request reads its data", () => {
    expect(levelAfter(call("POST /payments/verify", { "body/amount": "70" }))).toBe("question");
    expect(levelAfter(call("POST /hook"), FIRST)).toBe("question");
    expect(levelAfter(call("POST /hook"), { firstCalls: [] })).toBe("failure");
  });

  test("fails if it has an amount or a recipient, or is all that the request does", () => {
    expect(levelAfter(call("POST /hook", { "body/amount": "30" }), FIRST)).toBe("failure");
    expect(levelAfter(call("POST /verifications", { "body/To": "+1" }))).toBe("failure");
    expect(levelAfter(call("POST /verify"), {}, [])).toBe("failure");
  });

  test("fails if `tables.count` names it", () => {
    const [once, twice] = [
      [order(), call("POST /verify")],
      [order(), call("POST /verify"), call("POST /verify")],
    ];
    const judged = group({ A201: once }, KEYED);
    const rules = { ...judged.rules, count: ["POST /verify at other"] };
    expect(levelIn({ ...judged, rules }, played("A201 A201", twice))).toBe("failure");
  });

  test("gives a route without a key the question about the call, and none about itself", () => {
    const once = [row("tags"), call("POST /verify")];
    const judged = group({ A201: once, "A201 A201": [...once, call("POST /verify")] });
    expect([routeQuestions(judged), callQuestions(judged).map(({ name }) => name)]).toEqual([
      [],
      ["POST /verify at other"],
    ]);
  });
});

test.each([
  [call("POST /report"), "question"],
  [call("POST /mails", { "body/to": "admin" }), "question"],
  [call("POST /mails", { "body/to": "user" }), "failure"],
  [call("POST /refunds"), "failure"],
  [call("POST /report", { "body/amount": "30" }), "failure"],
])("after a fault, the extra call %j is a %s", (extra, level) => {
  const once = [order(), call("POST /mails", { "body/to": "user" })];
  expect(levelIn(group({ A201: once }, KEYED), played("A500 A201", [...once, extra], FAULT))).toBe(level);
});

test.each([
  ["POST /api/setup", "password_hash", {}, "question"],
  ["POST /api/setup", "password_hash", { onceBy: { A: "owner" } }, "failure"],
  ["POST /2fa/setup", "secret", {}, "failure"],
  ["POST /users", "password_hash", {}, "failure"],
] as const)("a race of %s that makes two rows with a %s and has %j is a %s", (route, column, facts, level) => {
  const made = () => row("users", { [column]: "[hash]" });
  const judged = group({ A201: [made()], "A201 A409": [made()] }, { ...REFUSES, route, ...facts });
  expect(levelIn(judged, played("A201 A201", [made(), made()]))).toBe(level);
});

test.each([
  ["403", "question"],
  ["409", "failure"],
])("in an older history, two sign-ups of which the second gets %s in a sequence are a %s", (status, level) => {
  const user = (name: string) => row("users", { name, password: "[hash]" });
  const clean = { A201: [user("a")], [`A201 B${status}`]: [user("a")], [`B201 A${status}`]: [user("b")] };
  expect(levelIn(group(clean, REFUSES), played("A201 B201", [user("a"), user("b")]))).toBe(level);
});

test.each([
  ["patient_timeline", "details/total", "question"],
  ["patient_timeline", "total", "failure"],
  ["statements", "details/total", "failure"],
])("a second row in %s with a %s, after a fault, is a %s", (table, column, level) => {
  const entry = () => row(table, { [column]: "120.50" });
  const judged = group({ A201: [order(), entry()], "A201 A409": [order(), entry()] }, REFUSES);
  const trial = played("A500 A201", [order(), entry(), entry()], FAULT);
  expect(levelIn(judged, trial)).toBe(level);
});

test.each([
  ["true", "question"],
  ["false", "failure"],
])("a repeated event that is stored again with the flag %s is a %s", (flag, level) => {
  const stored = (value: string, id: string) => [
    row("notices", { gross: "25.50", flag: value }),
    row("links", { notice_id: id }),
  ];
  const once = [order(), ...stored("false", "1")];
  const twice = [...once, ...stored(flag, "2")];
  const judged = group({ A201: once, "A201 A201": twice }, { onceBy: { A: "event" } });
  expect(levelIn(judged, played("A201 A201", twice, { kind: "repeat" }))).toBe(level);
});

test("an installer that refuses every retry is a question, also if it has written only a log", () => {
  const once = [row("users", { password: "[hash]" })];
  const judged = group(
    { A201: once, "A201 A409": once },
    { ...REFUSES, route: "POST /setup", ofEachRequest: ["hits"] },
  );
  expect(levelIn(judged, played("A500 A500", [row("hits")], FAULT))).toBe("question");
});

test("a name such as `api_usage` does not fail a table that even a refused request writes", () => {
  const [once, twice] = [
    [order(), row("api_usage")],
    [order(), row("api_usage"), row("api_usage")],
  ];
  const judged = group({ A201: once, "A201 A201": twice }, { ...KEYED, ofEachRequest: ["api_usage"] });
  expect(levelIn(judged, played("A201 A201", twice, { kind: "repeat" }))).toBe("question");
});

test.each([
  ["question", "10"],
  ["failure", "20"],
])("a count of visits in a row with the points of an order is a %s if a repeat leaves %s points", (level, points) => {
  const was = { points: "0", seen_at: null, visits: "4" };
  const after = (cells: StateChange["cells"]) =>
    [order(), { place: "users", kind: "update", row: "1", was, cells }] as const;
  const once = after({ points: "10", seen_at: "<today>", visits: "5" });
  const twice = after({ points, seen_at: "<today>", visits: "6" });
  const judged = group({ A201: once, "A201 A201": twice }, KEYED);
  expect(levelIn(judged, played("A201 A201", twice, { kind: "repeat" }))).toBe(level);
});
