import { expect, test } from "vitest";
import { bodyTextOf, exactRequest } from "../../../http/actions/request/exact-request.ts";
import { freshKey, withFreshKey, withKey } from "./key-place.ts";

const post = (path: string, headers: Record<string, string>, body: string) =>
  exactRequest("POST", path, Object.entries(headers), Buffer.from(body));

test.each([
  ["7ccce1a6-60fe-403f-a395-87336373c153", "7ccce1a6-60fe-403f-a395-87330a1b2c3d"],
  ["01ARZ3NDEKTSV4RRFFQ69G5FAV", "01ARZ3NDEKTSV4RRFF0A1B2C3D"],
  ["1767166230380", "1767112233445"],
  ["order-1", "order-112233445"],
])("a fresh key has the form of %s", (key, fresh) => expect(freshKey(key, "0a1b2c3d")).toBe(fresh));

test("a key in a header keeps its quotes, and a short one changes no equal value of the body", () => {
  const request = post("/orders", { "Idempotency-Key": '"1"' }, '{"count":1}');
  expect(withFreshKey(request, "1", "1$&")).toMatchObject({
    headers: { "idempotency-key": '"1$&"' },
    body: '{"count":1}',
  });
  expect(withKey(request, "1", null).headers).toEqual({});
});

test.each([
  ["/orders", "application/json", '{"request_id":"k1","a":2}', "/orders", '{"a":2}'],
  ["/orders", "application/x-www-form-urlencoded", "request_id=k1&a=2", "/orders", "a=2"],
  ["/orders?request_id=k1&a=2", "text/plain", "", "/orders?a=2", ""],
])("a request to %s with %s can lose its key", (path, type, body, ...without) => {
  const request = withKey(post(path, { "content-type": type }, body), "k1", null);
  expect([request.path, bodyTextOf(request)]).toEqual(without);
});
