import { expect, test } from "vitest";
import { isSentAgain, writesAmong } from "./unmocked-repeats.ts";

test("reads and forwarded requests may be repeated, but not a call that no hook has read", () => {
  const writes = ["POST /v1/charges", "POST /authorize", "POST /", "PATCH /stock/*", "port 4100"];
  const others = ["GET /rates", "PUT /plans/*", "POST /orders/*/pay"];
  const calls = [...writes, ...others, ...writes].map((route) => ({ route }));
  expect(writesAmong(calls, "POST /api/orders/{id}/pay")).toEqual(writes);
});

test.for<[string, (string | undefined)[], (string | undefined)[], boolean]>([
  ["a call without a key is sent again", [undefined], [undefined], true],
  ["so is one with a new key", ["a"], ["b"], true],
  ["the server can recognise an equal key", ["a"], ["a"], false],
  ["a repeat with fewer calls may only ask", [undefined, undefined], [undefined], false],
  ["a late call of the first request is no second one", [], [undefined], false],
])("%s", ([, first, second, expected]) => {
  const callsOf = (keys: (string | undefined)[]) => keys.map((key) => ({ route: "POST /rpc", key }));
  expect(isSentAgain("POST /rpc", callsOf(first), callsOf(second))).toBe(expected);
});
