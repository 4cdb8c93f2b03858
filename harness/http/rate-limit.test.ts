import { expect, test } from "vitest";
import { RateLimit } from "./rate-limit.ts";

test("a low limit in a header is named once, before any 429", () => {
  const lines: string[] = [];
  const limit = new RateLimit((line) => lines.push(line));
  for (const value of ["1000000", "100", "100"]) limit.read({ "x-ratelimit-limit": value });
  expect(lines).toEqual([`the service announces a limit of 100 requests: ${limit.advice}`]);
});
