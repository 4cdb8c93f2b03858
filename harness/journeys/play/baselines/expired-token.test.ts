import { expect, test } from "vitest";
import { expiredTokenIn } from "./expired-token.ts";

const requestWith = (claims: object) => {
  const parts = [{ alg: "none" }, claims].map((one) => Buffer.from(JSON.stringify(one)).toString("base64url"));
  return { method: "POST", path: "/orders", headers: { authorization: `Bearer ${parts.join(".")}.x` }, body: "" };
};

test("a JWT has expired only after its time, and its life is named", () => {
  expect(expiredTokenIn(requestWith({ iat: 40, exp: 100 }), 99_000)).toBeUndefined();
  expect(expiredTokenIn(requestWith({ iat: 40, exp: 100 }), 101_000)).toMatch(/^its token has expired after 60 s\./);
  expect(expiredTokenIn(requestWith({ sub: "ada" }), 101_000)).toBeUndefined();
});
