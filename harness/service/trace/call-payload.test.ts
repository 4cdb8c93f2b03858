import { expect, test } from "vitest";
import { outcomesIn, payloadOf } from "./call-payload.ts";

const HIDDEN = { secrets: ["sk_live_secret"], pointers: ["/person"] };

function json(body: object, query = "") {
  return payloadOf({ path: "/pay", query, body: JSON.stringify(body), contentType: "application/json" }, HIDDEN);
}

test("a payload keeps its plain fields, and no secret, card, or field of `redact`", () => {
  const body = {
    amount: 5,
    note: "for sk_live_secret",
    card: { number: "4242424242424242", cvc: "987" },
    person: { name: "Ada Lovelace" },
  };
  const payload = json(body, "?api_key=hunter2hunter2&page=2");
  expect(payload).toMatchObject({ path: "/pay", "?page": "2", "/amount": "5", "/note": "for [redacted]" });
  expect(JSON.stringify(payload)).not.toMatch(/sk_live|42424242|"987"|Lovelace|hunter2/);
});

test("a form is hidden like JSON", () => {
  const form = {
    path: "/",
    query: "",
    body: "card[number]=4242424242424242&person=Ada+Lovelace",
    contentType: "application/x-www-form-urlencoded",
  };
  expect(JSON.stringify(payloadOf(form, HIDDEN))).not.toMatch(/42424242|Lovelace/);
});

test("hidden and long values can still be compared", () => {
  const long = "x".repeat(500);
  expect(json({ token: "one", text: `${long}a` })).toEqual(json({ token: "one", text: `${long}a` }));
  expect(json({ token: "one" })).not.toEqual(json({ token: "two" }));
  expect(json({ text: `${long}a` })).not.toEqual(json({ text: `${long}b` }));
});

test("a secret across the cut of a long value leaves no part behind", () => {
  expect(json({ text: `${"x".repeat(93)}sk_live_secret${"x".repeat(50)}` })["/text"]).not.toContain("sk_live");
});

test("of a response, only the fields that state an outcome are kept", () => {
  expect(outcomesIn('{"id":"pi_1","client_secret":"s3cret","status":"succeeded"}', HIDDEN)).toEqual({
    "/status": "succeeded",
  });
});
