import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import type { Outcome } from "../../../../model/target/operation.ts";
import { replayIsIdentical } from "../../invariants/replay-is-identical.ts";

const ORDER = { id: "ord_12345678", amount: 1999, state: "new" };

const json = (status: number, body: unknown): Outcome => answer(status, body, { "content-type": "application/json" });
const text = (status: number, body: string): Outcome => ({
  kind: "responded",
  status,
  headers: {},
  body: { text: body, bytes: body.length },
});

function resultOf(outcomes: readonly Outcome[], kind: "original" | "invalid" = "original"): string {
  const sketch = new HistorySketch().withoutContract();
  for (const [turn, outcome] of outcomes.entries())
    sketch.attempt({ body: '{"amount":1999}', payload: { kind } }, turn * 10, turn * 10 + 1, outcome);
  return replayIsIdentical.check(sketch.build()).result;
}

test.each([
  ["no body", text(201, "")],
  ["an empty object", json(201, {})],
  ["JSON inside a string", json(200, JSON.stringify(ORDER))],
  ["a cut body", text(201, JSON.stringify(ORDER).slice(0, 20))],
  ["no content type", answer(201, ORDER)],
  ["another amount", json(201, { ...ORDER, amount: 19.99 })],
])("a replay with %s fails without a contract", (_, replay) => {
  expect(resultOf([json(201, ORDER), replay])).toBe("fail");
});

test.each([
  ["a newer state", json(200, { ...ORDER, amount: "1999.00", state: "paid" })],
  ["only the word duplicate", json(201, { status: "duplicate" })],
  ["a message", text(200, "Already processed")],
  ["its own status and no body", text(200, "")],
])("a replay with %s is allowed", (_, replay) => {
  expect(resultOf([json(201, ORDER), replay])).toBe("pass");
});

const LOCATION = { location: "/orders/ord_12345678" };
const bytes = (count: number): Outcome => ({ ...answer(201), body: { text: "%PDF\ufffd", bytes: count } }) as Outcome;

test.each([
  ["loses a Location that alone names the object", answer(201, {}, LOCATION), answer(201, {}), "fail"],
  ["loses a Location, but has the id", answer(201, ORDER, LOCATION), answer(201, ORDER), "pass"],
  ["loses a text with a number", text(201, "<order>17</order>"), text(201, ""), "fail"],
  ["loses only the word OK", text(201, "OK"), text(201, ""), "pass"],
  ["has bytes that were stored as text", bytes(5), bytes(7), "fail"],
  ["has the same bytes", bytes(5), bytes(5), "pass"],
])("a replay is judged without a contract if it %s", (_, first, replay, result) => {
  expect(resultOf([first, replay])).toBe(result);
});

test("an empty 200 is no signal if other replays have the result", () => {
  expect(resultOf([json(201, ORDER), text(200, ""), json(201, ORDER)])).toBe("fail");
});

test("the retry of a refused request may succeed only with an object", () => {
  const refusal = json(400, { error: "amount" });
  expect(resultOf([refusal, json(200, { status: "duplicate" })], "invalid")).toBe("fail");
  expect(resultOf([refusal, json(201, ORDER)], "invalid")).toBe("skip");
});
