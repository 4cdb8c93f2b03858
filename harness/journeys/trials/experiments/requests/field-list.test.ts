import { expect, test } from "vitest";
import { sketchedRequests } from "../../../../dev/testing/recording-sketch.ts";
import { payloadFieldsOf, ruleOfField, ruleOfInvalidValue, splitFields } from "./field-list.ts";

const [pay] = sketchedRequests([
  {
    path: "/pay?mode=fast",
    body: { amount: 5 },
    writes: { payments: { id: "1", source: "visa" }, logs: { id: "1", text: "proof" } },
  },
]);
const fieldsOf = (length: number, name: string) =>
  Array.from({ length }, (_, at) => ({ name: name.replace("#", String(at)) }));

test("the query belongs to the payload, unless the contract ignores it", () => {
  expect([true, false].map((has) => payloadFieldsOf(pay.request, has).map(({ name }) => name))).toEqual([
    ["amount", "mode"],
    ["amount"],
  ]);
});

test("inner-item spares only the middle of a long list", () => {
  const { own, inner } = splitFields([...fieldsOf(90, "items/#/sku"), { name: "note" }]);
  expect([own.slice(0, 3).map(({ name }) => name), inner]).toEqual([
    ["items/0/sku", "note", "items/89/sku"],
    ["items/*/sku"],
  ]);
  for (const all of [fieldsOf(30, "items/#/sku"), fieldsOf(90, "line#")])
    expect(splitFields(all)).toEqual({ own: expect.arrayContaining(all), inner: [] });
});

test.for([
  ["note", "hello", false, "same-effect"],
  ["currency", "EUR", true, undefined],
  ["password", "proof", true, "proof-of-sender"],
  ["password", "visa", true, undefined],
] as const)(
  "same-effect needs an accepted value, and proof-of-sender a secret without an effect: %s %s",
  ([name, value, isRefused, id]) => {
    expect(ruleOfField(pay, { name, value }, { isRefused, records: ["logs"] })?.id).toBe(id);
  },
);

test("compared-field needs a refusal that neither the value alone nor a repeat gets", () => {
  const holds = (used: number) => ruleOfInvalidValue({ alone: 400, used, repeat: 409 });
  expect([0, 200, 400, 409, 422, 429, 500].filter(holds)).toEqual([422]);
});
