import { expect, test } from "vitest";
import { retry } from "./retry.ts";

/** Fails with the number of the try, until the try `worksAt`. */
function work(worksAt = Infinity): () => Promise<number> {
  let tries = 0;
  return async () => {
    tries += 1;
    if (tries < worksAt) throw new Error(`try ${tries}`);
    return tries;
  };
}

test("work is repeated until it succeeds", async () => {
  expect(await retry(work(3), { pauseMs: 1, triesMax: 3 })).toBe(3);
});

test("the last error is thrown at each limit", async () => {
  await expect(retry(work(), { pauseMs: 1, triesMax: 2 })).rejects.toThrow("try 2");
  await expect(retry(work(), { pauseMs: 1, withinMs: 10 })).rejects.toThrow(/^try \d+$/);
});

test("an error that is not temporary is thrown at once", async () => {
  await expect(retry(work(2), { pauseMs: 1, isTemporary: () => false })).rejects.toThrow("try 1");
});

test("an abort ends the pause", async () => {
  await expect(retry(work(), { pauseMs: 60_000, signal: AbortSignal.timeout(10) })).rejects.toThrow("aborted");
});
