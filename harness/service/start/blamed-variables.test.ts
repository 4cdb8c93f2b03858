import { expect, test } from "vitest";
import { blamedVariables } from "./blamed-variables.ts";

test.each([
  ["Error: SHOP_NAME is required\n    at main (app.js:1)", ["SHOP_NAME"]],
  ["KeyError: 'REGION'", ["REGION"]],
  ["Caused by: java.lang.IllegalArgumentException: Could not resolve placeholder 'shop.vat-rate'", ["SHOP_VAT_RATE"]],
  ["ValidationError: 1 validation error for Settings\nshop_name\n  Field required", ["SHOP_NAME"]],
  ["WARN SENTRY_DSN is not set\nError: connection refused", []],
  ["WARN SENTRY_DSN is not set", []],
  ["Error [ERR_MODULE_NOT_FOUND]: a missing package", []],
])("the log %j blames %j", (log, names) => expect(blamedVariables(log)).toEqual(names));
