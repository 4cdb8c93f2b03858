import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { ControlLost } from "./baselines/control.ts";
import type { RestorableTarget } from "./service/restorable-target.ts";
import { reasonAfter } from "./trouble.ts";

function environment(signal = new AbortController().signal): RestorableTarget {
  return { service: { signal, secrets: ["a-long-secret"] }, state: { isRestartDue: false } } as never;
}

test.each([
  "could not read postgres (canceling statement due to lock timeout)",
  "could not read mysql (Lock wait timeout exceeded; try restarting transaction)",
  "could not restore scratch/shop.db (database is locked)",
])("the error %j names the service's lock, however often it comes", (message) => {
  const target = environment();
  for (let left = 20; left > 0; left -= 1)
    expect(reasonAfter(new Error(message), target)).toContain(
      `left a transaction or a lock open, so Idemproof ${message}`,
    );
  expect(target.state.isRestartDue).toBe(true);
});

test("other errors leave their trials undecided, until restarts are seen not to help", () => {
  const [target, error] = [environment(), new Error("no a-long-secret")];
  for (let left = 10; left > 0; left -= 1)
    expect(reasonAfter(error, target)).toBe("an error stopped Idemproof: no [redacted]");
  expect(() => reasonAfter(error, target)).toThrow(error);
});

test("a lost service, a lost control, and an interrupt reach the caller", () => {
  for (const error of [new Failure("target-lost", "gone"), new ControlLost("differs")])
    expect(() => reasonAfter(error, environment())).toThrow(error);
  expect(() => reasonAfter(new Error("aborted"), environment(AbortSignal.abort()))).toThrow("aborted");
});
