/**
 * Checks totals, because a stock or a balance can change with every delivery even if the ledger table has only one row.
 */

import { counted } from "../../../core/counted.ts";
import { isLost, isTwice } from "../../../model/judging/harm.ts";
import type { History, Recorded } from "../../../model/run/history.ts";
import {
  type Invariant,
  type Verdict,
  type Violation,
  verdictOf,
  violation,
  withoutGroundTruth,
} from "../../../model/run/invariant.ts";
import { name } from "../../../model/run/responses.ts";
import type { Tally } from "../../../model/run/tally.ts";
import { isFile } from "../../../model/run/writes.ts";
import { type Entry, effectOf, ledgerOf } from "../ledger/ledger.ts";
import { windowText } from "../ledger/words.ts";

const NAMED_MAX = 8;

export const totalsCountOnce = {
  id: "totals-count-once",
  level: "must",
  statement: "An operation changes a total, such as a balance, only once, however often it is sent",

  check(history: History) {
    const { totals, footprints } = history;
    if (!totals.known && !(totals.absent && footprints)) return withoutGroundTruth(totals);
    const violations: Violation[] = [];
    let checked = 0;
    for (const entry of ledgerOf(history)) {
      const parts = entry.tallies.filter(({ source, isMain }) => (source === "total" || source === "table") && !isMain);
      const wrong = parts.filter((tally) => isWrong(tally, entry));
      const unexplained = wrong.find(({ source, isProof }) => source === "total" && !isProof);
      if (unexplained !== undefined) return runningTotal(entry, unexplained);
      const proof = wrong.find(({ isProof }) => isProof);
      if (proof !== undefined) violations.push(accuse(entry, proof));
      if (proof !== undefined || (entry.use.attempts.length > 1 && parts.some(({ isProof }) => isProof))) checked += 1;
    }
    if (checked === 0 && !totals.known) return withoutGroundTruth(totals);
    return verdictOf(checked, violations, "no operation with a known total was delivered more than once");
  },
} as const satisfies Invariant;

/** Ignores a table that is wrong only because the main effect is. The violation of the main effect covers it. */
function isWrong(tally: Tally, entry: Entry): boolean {
  const main = tally.source === "table" ? effectOf(entry) : undefined;
  if (isTwice(tally, entry)) return tally.least > (main?.least ?? 0);
  return isLost(tally, entry) && (main === undefined || !isLost(main, entry));
}

function runningTotal({ use: { reference } }: Entry, { site, amounts }: Tally): Verdict {
  const { what: column = site, expected, found } = amounts ?? {};
  return {
    result: "inconclusive",
    reason:
      `${column} of ${reference} is ${found} after a single attempt, but ${expected} for the first sample request: ` +
      "`totals` must return the sum of each single operation, not a running total",
  };
}

function accuse(entry: Entry, tally: Tally): Violation {
  const { reference, attempts } = entry.use;
  const { site, amounts, permit } = tally;
  const { what: column = site, expected, found } = amounts ?? {};
  const named: readonly Recorded[] = attempts.slice(0, NAMED_MAX);
  return violation(attempts, {
    harm: isTwice(tally, entry) ? "twice" : "lost",
    kind: "wrong-total",
    measure: { what: column, found: String(found), due: String(expected), ...(tally.source === "table" && { site }) },
    message:
      (isFile(site) && isTwice(tally, entry) ? "a file was written or appended twice: " : "") +
      `${column} of ${reference} is ${found} after ${counted(attempts.length, "attempt")}, but ${expected} after a ` +
      `clean request: ${named.map(name).join(", ")}${windowText(tally)}`,
    expected: `${column}: ${expected}`,
    actual: `${column}: ${found}`,
    ...(permit && { permit }),
  });
}
