/** Uses the Vitest matcher as a user of the package would. try.sh compiles and runs this file. */
import "idemproof/vitest";
import { expect, test, vi } from "vitest";

vi.setConfig({ testTimeout: 120_000 });
const small = { quick: true, only: ["other-payload-after-completion"] };
let timedOut: Promise<unknown> | undefined;

test("a correct target passes, even with fake timers", async ({ onTestFinished }) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  await expect("reference").toBeIdempotent(small);
});

test("a broken target fails with its first cause and the path of its report", async () => {
  await expect(expect("no-fingerprint").toBeIdempotent(small)).rejects.toThrow(
    /it failed.*in other-payload-after-completion.*report\.html/s,
  );
});

test("an inconclusive run fails under .not too", async () => {
  const noQueue = { quick: true, only: ["poison-message"] };
  await expect(expect("no-fingerprint").not.toBeIdempotent(noQueue)).rejects.toThrow("inconclusive");
});

test.fails("a test times out during its run", { timeout: 50 }, async () => {
  timedOut = expect("reference")
    .toBeIdempotent(small)
    .catch((error: unknown) => error);
  await timedOut;
});

test("the timeout has aborted that run", async () => {
  expect(String(await timedOut)).toContain("timed out");
});
