import { expect, test } from "vitest";
import { givenCandidate } from "../../operations/detect/given-request.ts";
import { linked } from "./further.ts";
import { stepsOf } from "./makers.ts";

const post = (path: string, body = "") => ({ method: "POST", path, headers: {}, body });
const firstOf = (...[sample, maker]: [ReturnType<typeof post>, Parameters<typeof stepsOf>[0]]) =>
  linked(givenCandidate(sample, null), [maker]).samples[0];

test("a setup has a new value at the place of the key", () => {
  const sample = post("/bills", '{"number":"B-1"}');
  expect(stepsOf({ sample, key: { body: "/number" } }, "item")).toMatchObject({
    item: { request: { body: { number: "${operation}" } } },
  });
  expect(stepsOf({ sample, key: { header: "x-key" } }, "item")).toMatchObject({
    item: { request: { headers: { "x-key": "${key}" } } },
  });
});

test("a route below an object that its key names gets the marker", () => {
  const maker = { sample: post("/seats", '{"row":1}'), key: { body: "/code" }, response: '{"code":"x"}' };
  expect(firstOf(post("/seats/a-1/cancel"), maker)).toMatchObject({
    path: "/seats/${operation}/cancel",
    ownSetup: { seat: { request: { body: { code: "${operation}" } } } },
  });
});

test("the id of a response goes into a path or a field, and not into another collection", () => {
  const maker = { sample: post("/orders", "{}"), key: undefined, response: '{"order":{"id":7,"user":{"id":1}}}' };
  expect(firstOf(post("/orders/1/pay?now=1"), maker)).toMatchObject({
    path: "/orders/${order_id}/pay?now=1",
    ownSetup: { order_id: { value: "/order/id" } },
  });
  expect(firstOf(post("/refunds", '{"orderId":1}'), maker).body).toBe('{"orderId":"${order_id}"}');
  expect(firstOf(post("/users/1/ban"), maker)).toEqual(post("/users/1/ban"));
});
