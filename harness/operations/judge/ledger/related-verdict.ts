/** Builds an invariant's verdict from the effect counts of the trials of related messages. */

import { isLost, isTwice } from "../../../model/judging/harm.ts";
import type { History } from "../../../model/run/history.ts";
import { excusedSkip, type Verdict, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { winnersOf } from "../../../model/run/related.ts";
import type { Tally } from "../../../model/run/tally.ts";
import type { GroupKind } from "../../../model/target/related.ts";
import { ONCE, oldStateOf, type RelatedEntry, relatedEntriesOf } from "./related-entries.ts";

const OTHERS_NAMED_MAX = 3;
const REFUSED_BY_BODY = ". If one of these responses is a refusal, describe it in `refused` of its operation";

/** With `hasEqualTimes`, judges only the trials with equal timestamps. Without it, judges all other trials. */
export function relatedVerdict(history: History, kind: GroupKind, hasEqualTimes = false): Verdict {
  if (!history.related?.some((group) => group.kind === kind))
    return { result: "skip", excused: true, kind: "no-such-group", reason: `no group with \`${kind}\` was run` };
  const entries = relatedEntriesOf(history).filter(({ trial }) => (trial.kind === "equal-times") === hasEqualTimes);
  if (hasEqualTimes && entries.length === 0)
    return excusedSkip("the events have no timestamps that differ", "no-timestamps");
  const violations = entries.flatMap((entry) => accuse(entry) ?? []);
  const reason = history.footprints?.obstacles?.join("; ");
  if (violations.length === 0 && reason) return { result: "inconclusive", reason };
  return verdictOf(entries.length, violations, "no trial was run");
}

function accuse(entry: RelatedEntry): Violation | null {
  const { group, trial, tallies, use } = entry;
  const [harm] = entry.harms;
  const isWrong = (tally: Tally): boolean => tally.isProof && (harm === "twice" ? isTwice : isLost)(tally, ONCE);
  // Ranks what to report: a state before a count, except for duplicates, and then the user's own sources before tables.
  const rankOf = ({ site, source }: Tally): number => {
    const isTelling =
      harm === "twice"
        ? group.measures[site]?.kind === "count"
        : typeof trial.values[site] === "string" && !group.measures[site]?.traits.includes("by-row");
    return (isTelling ? 0 : 2) + Number(source === "table");
  };
  const [worst, ...others] = tallies.filter(isWrong).sort((one, other) => rankOf(one) - rankOf(other));
  if (worst?.amounts === undefined) return null;
  const { what, found, expected, sent, after } = worst.amounts;
  const old = harm === "lost" ? oldStateOf(entry, worst.site) : undefined;
  const isMissing = group.kind !== "inOrder" || (trial.fault !== undefined && old === undefined);
  const also = others.slice(0, OTHERS_NAMED_MAX).map(({ site }) => site);
  const isTooMany = winnersOf(trial).length > (group.winners ?? Infinity);
  const limit = isTooMany
    ? `. related.${group.name}.winners allows ${group.winners}${trial.kind === "clean" ? REFUSED_BY_BODY : ""}`
    : "";
  const refused = Object.entries(trial.refused).map(([member, last]) => `. ${member} got only ${last}`);
  // Does not suggest ignoring a whole table, which would hide the rows that the group tests.
  const hidesTable = group.measures[worst.site]?.kind === "count" && worst.permit?.startsWith("tables.ignore");
  return {
    ...violation(use.attempts, {
      ...(harm && { harm }),
      kind: harm === "twice" ? "extra-effect" : isMissing ? "missing-effect" : "wrong-final-state",
      message: `${group.name}: after ${sent}, ${what} ${old?.wentBack ? "went back to" : "is"} ${found}. After ${after} it is ${expected}${also.length > 0 ? `. Also wrong: ${also.join(", ")}` : ""}${limit}${refused.join("")}`,
      expected: `${what}: ${expected}`,
      actual: `${what}: ${found}`,
      measure: { what, site: worst.site },
      markers: [trial.reference],
      ...(worst.permit && !hidesTable && { permit: worst.permit }),
    }),
    key: null,
    ...(harm === "lost" && rankOf(worst) < 2 && { isOfState: true }),
  };
}
