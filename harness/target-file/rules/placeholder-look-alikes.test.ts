import { expect, test } from "vitest";
import { lookAlikeWarnings } from "./placeholder-look-alikes.ts";

const request = (parts: object) => ({ operations: { pay: { setup: { order: {} }, request: parts } } });

test.each([
  [{ callers: { alice: { headers: { authorization: "Bearer $TOKEN" } } } }, "$TOKEN", "${env:TOKEN}"],
  [request({ headers: { authorization: "Bearer {{token}}" } }), "{{token}}", "${env:token}"],
  [request({ path: "/orders/{order}/pay" }), "{order}", "${order}"],
  [request({ path: "/orders/{id}/pay" }), "{id}", "a real value, or ${id}"],
  [request({ path: "/orders/:order" }), ":order", "${order}"],
  [request({ body: { note: "$operation" } }), "$operation", "${operation}"],
  [{ start: { env: { PORT: "$PORT" } } }, "$PORT", "${port}"],
  [{ start: { command: "serve --port {port}" } }, "{port}", "${port}"],
])("a placeholder of another tool gets a hint: %j", (file, found, meant) => {
  expect(lookAlikeWarnings(file)).toEqual([
    expect.stringContaining(`found ${found}, which is not replaced, expected ${meant}`),
  ]);
});

test.each([
  request({ path: "/orders/${order}/$batch/items:cancel", headers: { a: "${env:TOKEN} $${TEXT}" } }),
  request({ body: { query: "mutation($order: ID) { pay(id: $order) {order} }", price: "$10" } }),
  { start: { command: "serve --port $PORT ${port}", env: { HASH: "$2b$10$ABC", LOG: "{level}" } } },
])("text that is meant gets none: %j", (file) => {
  expect(lookAlikeWarnings(file)).toEqual([]);
});
