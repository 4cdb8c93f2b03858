import { expect, test } from "vitest";
import { openingNote, sandboxOf } from "./sandbox.ts";

test("the sandbox allows a mock that an option names, and no origin", () => {
  const env = ['ALLOWED_ORIGINS=["http://localhost:3000"]', "STOCK_URL=http://localhost:9080"];
  const start = "APP_URL=http://localhost:3001 ./server --cors-origin=http://localhost:3002 http://localhost:9081";
  expect(sandboxOf({ env, start }, undefined)).toEqual({ allow: ["localhost:9080", "localhost:9081"] });
});

test("init names each address that it allows without being asked", () => {
  const env = ["STOCK_URL=http://localhost:9080", "MAIL_URL=http://localhost:9081"];
  expect(openingNote({ env, allow: ["localhost:9081"] }, true)).toContain("is open to localhost:9080, which --env");
  expect(openingNote({ env, allow: ["localhost:9081"] }, { allow: ["localhost:9080"] })).toBeUndefined();
});
