/** Counts an operation's executions from the `totals` query, by comparison with one sample request. */

import type { PlainTotals } from "../../../model/run/event.ts";
import type { History } from "../../../model/run/history.ts";
import { isRejected } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { requestWithoutNames } from "../../../model/target/operation.ts";
import type { ReferenceUse } from "../evidence/effects/reference-use.ts";
import { faultReach } from "../evidence/excuses/fault-reach.ts";
import { isQueryLate } from "./from-query.ts";
import { isSameTotal, variedTotal } from "./varied-totals.ts";

export function fromTotals(history: History, use: ReferenceUse): readonly Tally[] {
  if (!history.totals.known) return [];
  const columns = history.totals.value.get(use.reference)?.columns ?? {};
  const { attempts } = use;
  const { endpoint = "", payload } = attempts[0]?.attempt ?? {};
  const row = payload?.kind === "original" ? payload.row : undefined;
  // Skips columns in which even the sample request has no total, because that may have been written too late to be
  // read.
  return Object.entries(plainTotalsOf(history, use) ?? {})
    .map(([site, expected]) => ({
      site,
      ...(row ? variedTotal(history, endpoint, site, row) : { expected, isKnown: true }),
    }))
    .filter(({ expected }) => !isNothing(expected))
    .map(({ site, expected, isKnown }) => {
      const found = columns[site] ?? "";
      const count = isSameTotal(found, expected) ? 1 : isNothing(found) ? 0 : use.requests + 1;
      // Without a retry or a fault, a different total means that the query is wrong.
      const isTouched = attempts.some((one) => faultReach(history).lastTouching(one) !== null);
      const isProof =
        count === 1 ||
        (attempts.length > 1 && (isKnown || count === 0)) ||
        (count === 0 && (isTouched || attempts.some((one) => isRejected(history, one)))) ||
        // A doubled total after a fault means that the service, or one of its libraries, retried the write internally.
        (isTouched && isKnown && isSameTotal(found, String(2 * Number(expected))));
      const amounts = { what: site, expected, found: found || "none" };
      return {
        source: "total",
        site,
        least: count,
        most: count,
        isProof,
        isMain: false,
        isLate: isQueryLate(history, use),
        amounts,
      };
    });
}

/**
 * Returns the expected totals if the operation sent the default request, or null. Ignores rejected invalid attempts,
 * which must add nothing to the totals.
 */
function plainTotalsOf(history: History, { operations, attempts }: ReferenceUse): PlainTotals["columns"] | null {
  const valid = attempts.filter((one) => one.attempt.payload.kind !== "invalid" || !isRejected(history, one));
  const [first] = valid;
  if (first === undefined || operations.length > 1) return null;
  const { totals, hasSetup } = history.run.endpoints[first.attempt.endpoint] ?? {};
  const isPlain = valid.every(
    ({ attempt }) =>
      attempt.payload.kind === "spelling" ||
      (attempt.payload.kind === "original" &&
        (hasSetup || attempt.payload.row !== undefined || requestWithoutNames(attempt) === totals?.request)),
  );
  return totals !== undefined && isPlain ? totals.columns : null;
}

function isNothing(value: string): boolean {
  // `Number("")` is 0, so an empty value also counts as zero.
  return Number(value) === 0;
}
