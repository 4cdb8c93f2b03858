import { expect, test } from "vitest";
import { sandboxOf } from "./init-sandbox.ts";

test("the sandbox allows a mock that an option names, and no origin", () => {
  const env = ['ALLOWED_ORIGINS=["http://localhost:3000"]', "STOCK_URL=http://localhost:9080"];
  const start = "APP_URL=http://localhost:3001 ./server --cors-origin=http://localhost:3002 http://localhost:9081";
  expect(sandboxOf({ env, start }, undefined)).toEqual({ allow: ["localhost:9080", "localhost:9081"] });
});
