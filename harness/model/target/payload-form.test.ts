import { expect, test } from "vitest";
import { formText } from "./payload-form.ts";

test("a JSON object becomes the fields of a form, nested ones with their path", () => {
  const body = {
    amount: 1999,
    note: "a b&c=ü",
    card: { number: "42", test: true },
    items: ["x", { id: 1 }],
    none: null,
  };
  const fields = new URLSearchParams(formText(JSON.stringify(body)));
  expect([...fields]).toEqual([
    ["amount", "1999"],
    ["note", "a b&c=ü"],
    ["card[number]", "42"],
    ["card[test]", "true"],
    ["items[0]", "x"],
    ["items[1][id]", "1"],
    ["none", ""],
  ]);
});

test("text that is no JSON object is a form already", () => {
  expect(formText("amount=1999&note=a+b")).toBe("amount=1999&note=a+b");
});
