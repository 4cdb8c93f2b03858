import { expect, test } from "vitest";
import { corrected } from "./corrections.ts";

function after(body: object, refusal: unknown) {
  const text = typeof refusal === "string" ? refusal : JSON.stringify(refusal);
  const sample = corrected({ method: "POST", path: "/", headers: {}, body: JSON.stringify(body) }, text, new Set());
  return sample && { ...JSON.parse(sample.body), ...sample.headers };
}

test.each<[string, object, unknown, object | null]>([
  [
    "a list",
    { amount: 5 },
    { error: "amount, currency, and note are required" },
    { amount: 5, currency: "usd", note: "text" },
  ],
  ["Ajv", {}, { message: "body must have required property 'amount'" }, { amount: 1999 }],
  ["Joi", { kind: "text" }, { message: '"kind" must be one of [card, bank]' }, { kind: "card" }],
  [
    "class-validator",
    { a: 1, userId: 1 },
    { message: ["property a should not exist", "userId must be a UUID"] },
    { userId: expect.stringMatching(/^[\da-f-]{36}$/) },
  ],
  [
    "zod",
    { items: [{}] },
    { issues: [{ path: ["items", 0, "sku"], expected: "string", message: "Required" }] },
    { items: [{ sku: "text" }] },
  ],
  [
    "pydantic",
    { kind: "x" },
    { detail: [{ loc: ["body", "kind"], msg: "Input should be 'debit' or 'credit'" }] },
    { kind: "debit" },
  ],
  ["Django REST framework", {}, { to_id: ["This field is required."] }, { to_id: 2 }],
  ["plain text", { currency: "usd" }, "unsupported currency", { currency: "USD" }],
  ["Spring", { userId: 1 }, { error: "Bad Request", path: "/orders", status: 400 }, { userId: "1" }],
  ["a header", {}, { error: "Valid X-Merchant-Id header is required" }, { "x-merchant-id": "1" }],
  ["the key", { amount: 5 }, { error: "X-Idempotency-Key header is required" }, null],
  ["a credential", { amount: 5 }, { error: "X-Api-Key header is required" }, null],
])("a refusal corrects the request: %s", (_, body, refusal, expected) => {
  expect(after(body, refusal)).toEqual(expected);
});

test("the corrections end if the service repeats its refusal", () => {
  const tried = new Set<string>();
  const bodies: string[] = [];
  let sample = corrected({ method: "POST", path: "/", headers: {}, body: "{}" }, "amount must be valid", tried);
  for (; sample !== null && bodies.length < 20; sample = corrected(sample, "amount must be valid", tried))
    bodies.push(sample.body);
  expect([sample, new Set(bodies).size]).toEqual([null, bodies.length]);
});
