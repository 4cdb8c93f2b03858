/** What the `totals` query counts of an operation, by comparison with one plain request. */
import type { PlainTotals } from "../../model/run/event.ts";
import type { History } from "../../model/run/history.ts";
import type { Tally } from "../../model/run/tally.ts";
import { requestWithoutNames } from "../../model/target/operation.ts";
import { faultReach } from "../evidence/fault-reach.ts";
import type { ReferenceUse } from "../evidence/reference-use.ts";
import { isRejected } from "../evidence/responses.ts";

export function fromTotals(history: History, use: ReferenceUse): readonly Tally[] {
  if (!history.totals.known) return [];
  const columns = history.totals.value.get(use.reference)?.columns ?? {};
  const { attempts } = use;
  // Where even a plain request has no total, it may have come too late to be read.
  return Object.entries(plainTotalsOf(history, use) ?? {})
    .filter(([, expected]) => !isNothing(expected))
    .map(([site, expected]) => {
      const found = columns[site] ?? "";
      const count = isSame(found, expected) ? 1 : isNothing(found) ? 0 : use.requests + 1;
      // Without a retry or a fault, another total shows that the query is wrong.
      const isProof =
        count === 1 ||
        attempts.length > 1 ||
        (count === 0 &&
          attempts.some((one) => isRejected(history, one) || faultReach(history).lastTouching(one) !== null));
      const amounts = { what: site, expected, found: found || "none" };
      return { source: "total", site, least: count, most: count, isProof, isMain: false, amounts };
    });
}

/** A refused invalid request must add nothing, so it does not change what is expected of its corrected retry. */
function plainTotalsOf(history: History, { operations, attempts }: ReferenceUse): PlainTotals["columns"] | null {
  const valid = attempts.filter((one) => one.attempt.payload.kind !== "invalid" || !isRejected(history, one));
  const [first] = valid;
  if (first === undefined || operations.length > 1) return null;
  const { totals, hasSetup } = history.run.endpoints[first.attempt.endpoint] ?? {};
  const isPlain = valid.every(
    ({ attempt }) =>
      attempt.payload.kind === "spelling" ||
      (attempt.payload.kind === "original" && (hasSetup || requestWithoutNames(attempt) === totals?.request)),
  );
  return totals !== undefined && isPlain ? totals.columns : null;
}

function isNothing(value: string): boolean {
  return value === "" || Number(value) === 0;
}

/** Databases write one number in several ways, and may add floating-point numbers in another order. */
function isSame(one: string, other: string): boolean {
  if (one === other) return true;
  const [first, second] = [Number(one), Number(other)];
  return one !== "" && other !== "" && Math.abs(first - second) <= Math.abs(first) * 1e-9;
}
