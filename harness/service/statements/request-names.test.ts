import { expect, test } from "vitest";
import { RequestNames } from "./request-names.ts";

function inFlight(...ids: readonly string[]): RequestNames {
  const names = new RequestNames();
  for (const id of ids) names.expect({ key: null, reference: `#${id}`, endpoint: "capture", ids: [id] });
  return names;
}

test("a long id names its request, also beside one that it begins with", () => {
  expect(inFlight("payment_1", "payment_12").ownerOf("update payments 'payment_12'")).toBe("#payment_12");
});

test("a serial id is only a guess, and none if two requests fit", () => {
  const names = inFlight("12", "13");
  expect([names.ownerOf("id = 12"), names.likelyOwnerOf("id = 12"), names.likelyOwnerOf("12 13")]).toEqual([
    null,
    "#12",
    null,
  ]);
});

test.each(["$12", "120", "1.12", "12.5", "2030-12-01", "09:12:00", "12:00"])(
  "%s does not contain the id 12",
  (value) => {
    expect(inFlight("12").likelyOwnerOf(`update payments ${value}`)).toBe(null);
  },
);

test("a marker names its request inside a bytea value", () => {
  const reference = "ip0123abcd-0123456789abcdef";
  const names = new RequestNames();
  names.expect({ key: null, reference, endpoint: "order" });
  const body = Buffer.from(`{"comment":"${reference}"}`).toString("hex");
  expect(names.ownerOf(`update calls set body = '\\x${body}'::bytea`)).toBe(reference);
});
