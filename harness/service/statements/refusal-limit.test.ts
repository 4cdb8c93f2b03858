import { expect, test } from "vitest";
import { RefusalLimit } from "./refusal-limit.ts";

test.each([
  { everyMs: 1, refused: 6 },
  { everyMs: 600, refused: 2 },
])("internal retries are refused for a limited count and time: %j", ({ everyMs, refused }) => {
  const limit = new RefusalLimit(1);
  const tries = Array.from({ length: 20 }, (_, index) => limit.take(60_000 + index * everyMs));
  expect(tries.lastIndexOf(true) + 1).toBe(refused);
});
