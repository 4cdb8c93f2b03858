import { expect, test } from "vitest";
import type { Attempt } from "../../../model/target/operation.ts";
import { isAmountOf } from "./amounts.ts";

test("a request without a body moves the amount that its setup has sent", () => {
  const request = { method: "POST", path: "/invoices/7/pay", headers: {}, body: "" };
  const attempt = { reference: "pay-1", key: null, request } as Attempt;
  const setup = JSON.stringify({ invoice: { request: { path: "/invoices", body: { amount: 1999, lines: 1 } } } });
  expect(isAmountOf(attempt, -1999)).toBe(false);
  expect(isAmountOf(attempt, -1999, setup)).toBe(true);
  expect(isAmountOf(attempt, 1, setup)).toBe(false);
});
