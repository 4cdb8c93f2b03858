/** An "in progress" response must say how long to wait, in a valid format, and not for longer than the lease. */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { name, type RecordedResponse } from "../../../model/run/responses.ts";
import { ROUNDING_SECONDS } from "../../../model/run/tolerances.ts";
import { type Contract, matchesAny } from "../../../model/target/contract.ts";
import { type KeyUse, keyUses, withoutConflicts } from "../evidence/keys/conflict.ts";

export const conflictInvitesRetry = {
  id: "conflict-invites-retry",
  level: "must",
  statement: 'An "in progress" response has a valid Retry-After, if the contract requires one or the service sends one',

  check(history: History) {
    const { contract } = history;
    const silent = withoutConflicts(contract);
    if (silent !== null) return silent;
    const violations: Violation[] = [];
    let checked = 0;
    for (const use of keyUses(history)) {
      const judged = use.conflicts.filter((conflict) => !mayMeanOtherPayload(contract, use, conflict));
      checked += judged.length;
      const accused = firstFault(contract, judged);
      if (accused !== null) violations.push(accused);
    }
    return verdictOf(checked, violations, 'no request got an "in progress" response');
  },
} as const satisfies Invariant;

/**
 * Whether the response may report a payload mismatch. That needs no Retry-After, even while the first request is in
 * flight.
 */
function mayMeanOtherPayload(
  { mismatchInFlight }: Contract,
  { standsForOne }: KeyUse,
  conflict: RecordedResponse,
): boolean {
  if (standsForOne) return false;
  return mismatchInFlight === "undocumented" || matchesAny(mismatchInFlight, conflict.outcome);
}

function firstFault(contract: Contract, conflicts: readonly RecordedResponse[]): Violation | null {
  for (const conflict of conflicts) {
    const value = conflict.outcome.headers["retry-after"];
    const expected = value === undefined ? missing(contract) : fault(contract, value);
    if (expected === null) continue;
    return violation([conflict], {
      kind: "unusable-retry-after",
      message:
        `${name(conflict)} got an "in progress" response ` +
        `${value === undefined ? "without Retry-After" : `with Retry-After: ${value}`}`,
      expected,
      actual: value === undefined ? "no Retry-After" : `Retry-After: ${value}`,
    });
  }
  return null;
}

function missing({ inFlight }: Contract): string | null {
  return inFlight.retryAfter === "required" ? "a Retry-After header" : null;
}

/** Validates a Retry-After value. Returns a description of what was expected, or null if it is valid. */
function fault({ leaseMs }: Contract, value: string): string | null {
  if (!/^\d+$/.test(value)) return isHttpDate(value) ? null : "Retry-After as seconds or as an HTTP date";
  if (leaseMs === "undocumented") return null;
  const longest = Math.ceil(leaseMs / 1000) + ROUNDING_SECONDS;
  return Number(value) <= longest ? null : `Retry-After of at most ${longest} seconds, since a lease is ${leaseMs} ms`;
}

const DAY = "(?:Mon|Tue|Wed|Thu|Fri|Sat|Sun)";
const LONG_DAY = "(?:Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day";
const MONTH = "(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)";
const DATE = "(?:0[1-9]|[12]\\d|3[01])";
const TIME = "(?:[01]\\d|2[0-3]):[0-5]\\d:(?:[0-5]\\d|60)";

/**
 * The three HTTP date formats of RFC 9110 section 5.6.7: the preferred one, and two obsolete ones that recipients must
 * accept.
 */
const HTTP_DATES = [
  new RegExp(`^${DAY}, ${DATE} ${MONTH} \\d{4} ${TIME} GMT$`),
  new RegExp(`^${LONG_DAY}, ${DATE}-${MONTH}-\\d{2} ${TIME} GMT$`),
  new RegExp(`^${DAY} ${MONTH} (?:${DATE}| [1-9]) ${TIME} \\d{4}$`),
];

function isHttpDate(value: string): boolean {
  return HTTP_DATES.some((form) => form.test(value));
}
