import { expect, test } from "vitest";
import { onceForText } from "./once-for.ts";

test("only the results for recent short texts are remembered", () => {
  const boxed = onceForText((text) => ({ text }));
  const [first, long] = [boxed("\ud800 a"), "x".repeat(10_000)];
  expect(first.text).toBe("\ud800 a");
  expect(boxed(first.text)).toBe(first);
  expect(boxed(long)).not.toBe(boxed(long));
  for (let n = 0; n < 1_000; n += 1) boxed(String(n));
  expect(boxed(first.text)).not.toBe(first);
});
