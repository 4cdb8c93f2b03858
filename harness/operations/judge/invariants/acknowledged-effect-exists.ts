/**
 * Finds lost operations: the client got a success, but the database has no effect, or the processor has no charge
 * although the operation needs one.
 */

import { counted } from "../../../core/counted.ts";
import { isLost, weighed } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { plainPlaces } from "../../../model/run/plain-places.ts";
import { hasResponse, name } from "../../../model/run/responses.ts";
import { isUnderLoad } from "../../../model/run/shed-load.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { type Entry, ledgerOf } from "../ledger/ledger.ts";
import { nounOf, otherWritesOf, placeOf, windowText } from "../ledger/words.ts";

export const acknowledgedEffectExists = {
  id: "acknowledged-effect-exists",
  level: "must",
  statement: "If a request got a success response, its operation took effect",

  check(history: History) {
    const { effects } = history;
    if (!effects.known && !effects.absent) return withoutGroundTruth(effects);
    const violations: Violation[] = [];
    let checked = 0;
    for (const entry of ledgerOf(history)) {
      const mains = entry.must === 0 ? [] : entry.tallies.filter(({ isMain, isProof }) => isMain && isProof);
      if (mains.length === 0) continue;
      checked += 1;
      const lacking = mains.find((tally) => isLost(tally, entry));
      if (lacking === undefined) continue;
      if (lacking.calls !== undefined) violations.push(missingLate(entry, lacking, lacking.calls));
      else violations.push(lacking.most < entry.must ? missing(history, entry, lacking) : unstored(entry, lacking));
    }
    if (checked === 0 && !effects.known) return withoutGroundTruth(effects);
    return verdictOf(checked, violations, "no operation got a success response");
  },
} as const satisfies Invariant;

function missing({ scenario }: History, { use, witnesses, must, tallies }: Entry, tally: Tally): Violation {
  const [noun, place] = [nounOf(tally), placeOf(tally)];
  // A load test sums the other writes over all operations, so they are unknown for this one.
  const others = tally.source === "table" && !isUnderLoad(scenario) ? otherWritesOf(tallies) : [];
  const where = others.length === 0 ? place : `${tally.site}, although it changed ${others.join(" and ")}`;
  return violation(witnesses, {
    ...weighed(noun === "charge" ? "missing-charge" : noun === "call" ? "missing-call" : "missing-effect"),
    count: { noun, found: tally.most, due: must },
    message:
      `${use.reference} ${successIn(witnesses)}, but Idemproof found ` +
      `${counted(tally.most, noun)} of it in ${where}${windowText(tally)}`,
    expected: counted(must, noun),
    actual: `${counted(tally.most, noun)} in ${place}`,
    ...(tally.source === "call" && tally.permit !== undefined && { permit: tally.permit }),
  });
}

function missingLate({ use, witnesses }: Entry, tally: Tally, count: NonNullable<Tally["calls"]>): Violation {
  const { noun, found, due } = count;
  return violation(witnesses, {
    ...weighed("missing-call"),
    count,
    message:
      `${use.reference} ${successIn(witnesses)}, but its work after the response ` +
      plainPlaces(`made ${found} of ${counted(due, "call")} to ${tally.site}${windowText(tally)}`),
    expected: counted(due, noun),
    actual: `${counted(found, noun)} when all work had ended`,
    ...(tally.permit !== undefined && { permit: tally.permit }),
  });
}

function unstored({ use }: Entry, tally: Tally): Violation {
  const witnesses = use.attempts.filter(({ attempt }) => tally.unstored?.includes(attempt.id));
  return violation(witnesses, {
    ...weighed("missing-effect"),
    count: { noun: "effect", found: 0, due: 1 },
    message: `${use.reference} ${successIn(witnesses)}, but no row in ${tally.site} has the id of that response`,
    expected: "a row with the id of each success response",
    actual: `no row with this id in ${tally.site}`,
  });
}

/** Describes the successful responses for a message. They may include an error status that means "already done". */
function successIn(witnesses: readonly Recorded[]): string {
  const isRefusal = witnesses.some((one) => hasResponse(one) && one.outcome.status >= 400);
  return `got ${isRefusal ? "a response that counts as a success" : "a success response"} in ${witnesses.map(name).join(", ")}`;
}
