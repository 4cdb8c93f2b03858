import { expect, test } from "vitest";
import { strict } from "../../model/contracts/strict.ts";
import { clientGuide } from "./client-guide.ts";

const FILE = { name: "orders", operations: {} };

test("a page says what each response means for a client", () => {
  const page = clientGuide(FILE, { ...strict, leaseMs: 1_500 }, null);
  expect(page).toContain("in the header `Idempotency-Key`, with at most 255 characters");
  expect(page).toContain("409 means that the first request is still in progress");
  expect(page).toContain("A key is kept for 24 hours");
  expect(page).toContain("at most 1.5 seconds");
});

test("a statement is verified only if its situation was run, and a failed one is marked", () => {
  const page = clientGuide(FILE, strict, {
    startedAt: "2026-12-01T10:00:00Z",
    verdict: "fail",
    invariants: [
      { id: "no-replay-across-mismatch", verdict: "pass" },
      { id: "retention-is-kept", verdict: "pass" },
      { id: "at-most-one-effect", verdict: "fail" },
    ],
    scenarios: [
      { id: "other-payload-after-completion", verdict: "pass" },
      { id: "expired-retention", verdict: "skip" },
    ],
  });
  expect(page).toMatch(/422 means .*✓$/m);
  expect(page).toMatch(/A key is kept .*\.$/m);
  expect(page).toMatch(/A retry never executes .*✗$/m);
});

test("a promise that the contract leaves open is not on the page", () => {
  const open = { ...strict, mismatch: "undocumented", retentionMs: "undocumented" } as const;
  expect(clientGuide(FILE, open, null)).not.toMatch(/another request|is kept for|✓/);
});

test("a documented harm is on the page, and its text is no markup", () => {
  const limits = [{ harm: "twice", when: "after-failover", says: "<b>\n# lost", source: "[a](b)" } as const];
  expect(clientGuide({ ...FILE, limits }, strict, null)).toContain("- \\<b\\> \\# lost (\\[a\\](b))");
});
