import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../dev/testing/history-builder.ts";
import type { History } from "../../model/run/history.ts";
import { type Proof, violation } from "../../model/run/invariant.ts";
import { type Circumstances, certainFrom } from "./certain-violations.ts";

const TWICE = { kind: "extra-effect", harm: "twice" } as const;
const LOST = { kind: "missing-effect", harm: "lost" } as const;
const FRESH = { operation: "fresh", key: "fresh" };

/** Returns from when a violation is certain. The first two attempts are its evidence. */
function from(history: History, found: Pick<Proof, "kind" | "harm">, circumstances: Partial<Circumstances> = {}) {
  const proved = violation(history.attempts.slice(0, 2), { ...found, message: "", expected: "", actual: "" });
  return certainFrom(history, proved, { hasLateEffects: false, isRetrying: false, ...circumstances });
}

function retried(outcome = answer(201)): HistorySketch {
  return new HistorySketch().attempt({}, 0, 10).attempt({}, 20, 30, outcome);
}

test("a second effect and a wrong replay are certain at once", () => {
  expect(from(retried().build(), TWICE, { hasLateEffects: true, isRetrying: true })).toBe(0);
  expect(from(retried().build(), { kind: "other-body" })).toBe(0);
});

test("a missing effect gets the time of the last reading, and after a fault the lease", () => {
  expect(from(retried().build(), LOST)).toBe(3_030_000);
  expect(from(retried().contract({ leaseMs: 9_000 }).paused(0, 5, 15).build(), LOST)).toBe(9_030_000);
});

test("an effect that a worker writes, or that a client still retries for, may be missing for long", () => {
  expect(from(retried().build(), LOST, { hasLateEffects: true })).toBe("never");
  expect(from(retried().build(), LOST, { isRetrying: true })).toBe("open");
});

test("a refusal may come from a used-up quota until a new operation succeeds", () => {
  const refusal = { kind: "refused-after-success" } as const;
  const refused = () => retried(answer(402));
  expect(from(refused().build(), refusal)).toBe("open");
  expect(from(refused().attempt(FRESH, 40, 50, answer(402)).build(), refusal)).toBe("open");
  expect(from(refused().attempt(FRESH, 40, 50).build(), refusal)).toBe(0);
});

test("a server error may come from a dead connection until its replica works again", () => {
  const after = (replica: number) =>
    retried(answer(500))
      .attempt({ ...FRESH, replica }, 40, 50)
      .build();
  expect(from(after(1), { kind: "server-error" })).toBe("open");
  expect(from(after(0), { kind: "server-error" })).toBe(0);
});

test("only the whole run shows whether the machine caused a timeout", () => {
  expect(from(retried({ kind: "indeterminate", reason: "timeout" }).build(), { kind: "timeout" })).toBe("never");
});
