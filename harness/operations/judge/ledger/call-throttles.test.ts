import { expect, test } from "vitest";
import { callAt, withOutbound } from "../../../dev/testing/call-history.ts";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import { finalThrottles } from "./call-throttles.ts";

const throttled = callAt(10, { result: "failed", cut: "before", throttled: 429 });
const other = { operation: "other", reference: "other", key: "other" };
const wait = (seconds: number) => answer(429, "{}", { "retry-after": String(seconds) });
const found = (sketch: HistorySketch, ...later: OutboundCall[]) =>
  finalThrottles(withOutbound(sketch.books([]), { calls: [throttled, ...later] })).map(({ how }) => how);

test("a 429 that becomes a final refusal fails, even if the key is free afterwards", () => {
  const declined = () => new HistorySketch().attempt({}, 0, 20, answer(402));
  expect(found(declined())).toEqual(["refusal"]);
  expect(found(declined().attempt({}, 1_500, 1_520, answer(201)), callAt(1_510))).toEqual(["refusal"]);
});

test("a service may pass the 429 on, or try again by itself", () => {
  const passedOn = new HistorySketch().attempt({}, 0, 20, wait(1)).attempt({}, 1_100, 1_120, answer(201));
  expect(found(passedOn, callAt(1_110))).toEqual([]);
  expect(found(new HistorySketch().attempt({}, 0, 1_120, answer(201)), callAt(1_110))).toEqual([]);
});

test("a 429 is stored if it outlasts its own Retry-After while a new key succeeds", () => {
  const retried = (seconds: number, ofOther: number) =>
    new HistorySketch()
      .attempt({}, 0, 20, wait(seconds))
      .attempt(other, 1_500, 1_520, answer(ofOther))
      .attempt({}, 1_600, 1_620, wait(seconds));
  expect(found(retried(1, 201))).toEqual(["stored"]);
  expect(found(retried(30, 201))).toEqual([]);
  expect(found(retried(1, 503))).toEqual([]);
});

test.each([
  [500, 500],
  [409, 409],
])("a %i and then a %i are not a stored throttle", (first, last) => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, answer(first, "{}", { "retry-after": "1" }))
    .attempt(other, 1_500, 1_520, answer(201))
    .attempt({}, 1_600, 1_620, answer(last));
  expect(found(sketch)).toEqual([]);
});

test.each([5, 1_700])("a success at %i ms, outside the wait, does not show that the limit had ended", (at) => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 20, wait(1))
    .attempt(other, at, at + 2, answer(201))
    .attempt({}, 1_600, 1_620, wait(1));
  expect(found(sketch)).toEqual([]);
});
