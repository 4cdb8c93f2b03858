import { expect, test } from "vitest";
import * as names from "./secret-names.ts";

test("the headers of a target file and of a recording are secret by the same words", () => {
  const secret = ["authorization", "x-api-key", "x-jwt", "x-passwd"];
  const all = [...secret, "idempotency-key", "content-type"];
  expect(all.filter(names.isSecretHeader)).toEqual(secret);
  expect(all.filter((name) => names.isSecretName(name, true))).toEqual(secret);
});

test("a key is a secret in a login, but not in any column", () => {
  expect(names.LOGIN_SECRET.test("product_key")).toBe(true);
  expect(["product_key", "tokens", "api_key"].filter((name) => names.isSecretName(name, false))).toEqual(["api_key"]);
});

test("a pass is redacted, but shows no account", () => {
  expect([names.PASSWORD_FIELD, names.NAMES_PASSWORD].map((one) => one.test("pass"))).toEqual([true, false]);
});

test("a cookie with an id stays readable for the judge of operations", () => {
  expect(["connect.sid", "resident_id"].filter((name) => names.LOGIN_COOKIE.test(name))).toEqual(["connect.sid"]);
});

test("a variable with a key may be a secret, and one with a password always is", () => {
  const all = ["db_password", "cache_key", "log_level"];
  expect(all.filter((name) => names.SECRET_VARIABLE.test(name))).toEqual(["db_password"]);
  expect(all.filter((name) => names.LIKELY_SECRET_VARIABLE.test(name))).toEqual(["db_password", "cache_key"]);
});
