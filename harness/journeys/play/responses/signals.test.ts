import { expect, test } from "vitest";
import { neutral } from "../../../model/contracts/neutral.ts";
import { signalsOf } from "./signals.ts";

const response = (status: number, value: object) =>
  ({ kind: "responded", status, headers: {}, body: { text: JSON.stringify(value), bytes: 1 } }) as const;
const read = (status: number, value: object, recorded: object = { id: 1 }) =>
  signalsOf(response(status, value), response(201, recorded), neutral, ["/ray"]);

test.each([
  [402, { error: "payment failed", idempotency_key: "k" }, "final"],
  [422, { error: "the key was reused" }, "key"],
  [409, { error: "the request is in progress" }, "wait"],
  [409, { error: "already processed or in progress" }, "conflict"],
  [409, {}, "conflict"],
  [503, {}, undefined],
])("%d %j has the signal %s", (status, value, signal) => {
  expect(read(status, value).signal).toBe(signal);
});

test("a conflict that shows a pending object does not ask to wait", () => {
  const order = { id: 1, status: "pending" };
  expect(read(409, { order }, order).signal).toBe("conflict");
});

test("a body with only a trace id is empty", () => {
  expect([{}, { ray: "a1" }, { duplicate: true }].map((value) => read(201, value).isEmpty)).toEqual([
    true,
    true,
    undefined,
  ]);
});

test("a 5xx is a plain error, unless it asks the client to come back", () => {
  const later = { ...response(500, {}), headers: { "retry-after": "1" } };
  const all = [read(500, {}), read(503, {}), signalsOf(later, response(201, {}), neutral, [])];
  expect(all.map(({ isPlainError }) => isPlainError)).toEqual([true, undefined, undefined]);
});
