import fc from "fast-check";
import { expect, test } from "vitest";
import { anyHistory } from "../../../dev/testing/arbitrary-history.ts";
import { anyTakeover } from "../../../dev/testing/arbitrary-takeover.ts";
import { invariants } from "../invariants/list.ts";
import { ledgerOf } from "./ledger.ts";
import { severalPayloads } from "./several-payloads.ts";

test("no violation has the harm twice or lost unless the ledger has it for one of its attempts", () => {
  let seen = 0;
  const property = fc.property(fc.oneof(anyHistory, anyTakeover), (history) => {
    const accounts = [
      ...ledgerOf(history).map(({ use, harms }) => ({ attempts: use.attempts, harms })),
      ...severalPayloads(history).map(({ group, harms }) => ({ attempts: group.attempts, harms })),
    ];
    const verdicts = invariants.map((invariant) => invariant.check(history));
    for (const { harm, attempts } of verdicts.flatMap((one) => (one.result === "fail" ? one.violations : []))) {
      if (harm !== "twice" && harm !== "lost") continue;
      seen += 1;
      const own = accounts.filter((one) => one.attempts.some(({ attempt }) => attempts.includes(attempt.id)));
      expect(own.flatMap(({ harms }) => harms)).toContain(harm);
    }
  });
  fc.assert(property, { numRuns: 300 });
  expect(seen).toBeGreaterThan(0);
});
