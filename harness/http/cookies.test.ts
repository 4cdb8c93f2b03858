import { expect, test } from "vitest";
import { cookiesIn, cookiesSentIn } from "./cookies.ts";

const PAST = "Expires=Thu, 01 Jan 1970 00:00:00 GMT";

test.each([
  ["a=%7B,x=; Path=/, b=2; HttpOnly", { a: "%7B,x=", b: "2" }],
  [`a=1; ${PAST}, b=2; Max-Age=0`, { a: "", b: "" }],
  [`a=1; Max-Age=60; ${PAST}`, { a: "1" }],
  ["a = 1 ; Expires=0", { a: "1" }],
  ["HttpOnly", {}],
])("the header set-cookie: %s sets %j, as in a browser", (header, cookies) => {
  expect(Object.fromEntries(cookiesIn({ "set-cookie": header }))).toEqual(cookies);
});

test("a cookie header that was filled from set-cookie carries no attributes", () => {
  expect(Object.fromEntries(cookiesSentIn({ Cookie: `a=1; ${PAST}; Secure, b=2; Path=/` }))).toEqual({
    a: "1",
    b: "2",
  });
});
