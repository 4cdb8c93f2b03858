/** Finds the counts of the ledger that a trace has to explain. */

import { isLost, isTwice } from "../../../model/judging/harm.ts";
import type { Tally } from "../../../model/run/tally.ts";
import type { Case } from "../../../report/trace/case.ts";
import { entryOf } from "../../judge/ledger/ledger.ts";

/**
 * The ledger counts that show the violation's harm to the affected requests. The count that the violation measures
 * comes first.
 */
export function wrongTallies({ history, victims, violation }: Case): readonly Tally[] {
  const { measure } = violation;
  const isMeasured = ({ amounts }: Tally): boolean => measure !== undefined && amounts?.what === measure.what;
  const isWrong = violation.harm === "twice" ? isTwice : isLost;
  return [...new Set(victims.flatMap(({ attempt }) => entryOf(history, attempt.reference) ?? []))]
    .flatMap((entry) => entry.tallies.filter((one) => one.isProof && isWrong(one, entry)))
    .sort((one, other) => Number(isMeasured(other)) - Number(isMeasured(one)));
}

export function isInTable({ site }: Pick<Tally, "site">, table: string): boolean {
  return site.split(/[^\w$]+/).includes(table);
}
