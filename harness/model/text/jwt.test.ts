import { expect, test } from "vitest";
import { claimsIn, encodedPart, signedJwt } from "./jwt.ts";

const HEAD = encodedPart({ alg: "HS256", typ: "JWT" });

test("the example of jwt.io gets its known signature", () => {
  const token = signedJwt(HEAD, { sub: "1234567890", name: "John Doe", iat: 1516239022 }, "256", "your-256-bit-secret");
  expect(token.split(".")[2]).toBe("SflKxwRJSMeKKF2QT4fwpMeJf36POk6yJV_adQssw5c");
});

test("the claims of each token are read, even without a signature or with white space", () => {
  const spaced = Buffer.from('{\n  "sub": "bob"\n}').toString("base64url");
  const text = `Bearer ${signedJwt(HEAD, { sub: "alice" }, "256", "key")}; other=${HEAD}.${spaced}.`;
  expect(claimsIn(text)).toEqual([{ sub: "alice" }, { sub: "bob" }]);
});

test("a session of Flask begins like a token, but has no claims", () => {
  expect(claimsIn(`session=${encodedPart({ user: 1 })}.ZeBZoA.${"a".repeat(27)}`)).toEqual([]);
});
