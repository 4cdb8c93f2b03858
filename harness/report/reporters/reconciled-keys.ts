/** The final state of the keys, in words: one line of counts, and one line for each key that cannot be resolved. */

import { isJoined, isKeylessRun, reportsIn } from "../parts/report-parts.ts";
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";
import { isUnproved } from "./proof-table.ts";
import { isResponsesOnly } from "./watched-text.ts";

type Reconciled = Report["reconciliation"];

const WORDS: Readonly<Record<Exclude<keyof Reconciled["counts"], "exactly-once">, string>> = {
  duplicated: "duplicated",
  lost: "lost",
  ghost: "refused but executed",
  refused: "refused without an effect",
  "resolved-unknown": "took effect once or not at all",
  "unresolved-unknown": "left inconsistent data",
  "failed-for-good": "failed at every retry",
  undecided: "undecided",
};

/** Weaker wording for a run that cannot prove how often an operation took effect. */
const UNPROVED_WORDS = { ...WORDS, refused: "refused", "resolved-unknown": "with an unknown outcome" };

/** The counts that are shown even if they are zero, provided that the run proved them. */
const ALWAYS = ["duplicated", "lost"];

/**
 * Wording for races and scheduled runs. Their trials have several operations or items, so "exactly once" does not
 * apply.
 */
const OF_TRIALS = { duplicated: "with an effect too many", lost: "with a missing or wrong effect" };

/** Returns the label for the line of `countsText`, such as "keys" or "trials". */
export function countsLabel(report: Report, withKeys = "keys"): string {
  return isKeylessRun(report) ? "trials" : withKeys;
}

export function countsText(report: Report): string {
  const { counts, notCompared, reason } = report.reconciliation;
  if (reason !== null && report.watched?.groupKinds?.includes("journey")) return "none was judged";
  if (reason !== null) return `not reconciled: ${reason}`;
  const isCertain = isProved(report);
  const isKeyless = isKeylessRun(report);
  const words = Object.entries({ ...(isCertain ? WORDS : UNPROVED_WORDS), ...(isKeyless && OF_TRIALS) }).flatMap(
    ([name, text]) => {
      const count = counts[name as keyof typeof WORDS] ?? 0;
      return count > 0 || (isCertain && ALWAYS.includes(name)) ? `${count} ${text}` : [];
    },
  );
  const right = `${counted(counts["exactly-once"], "trial")} ${isCertain ? "ended correctly" : "without a finding"}`;
  if (isKeyless) return [right, ...words].join(", ");
  // Adds a noun, because a bare count could be mistaken for an HTTP status.
  const noun = report.watched?.groups && !isJoined(report) ? "object" : "operation";
  const once = `${counted(counts["exactly-once"], noun)} ${isCertain ? "took effect exactly once" : "without a finding"}`;
  const ofKeys = report.watched?.groups ? "not compared" : "retried when their keys may have expired";
  const why = noun === "object" ? "with equal timestamps, which allow any state" : ofKeys;
  return [once, ...words, ...(notCompared > 0 ? [`${notCompared} ${why}`] : [])].join(", ");
}

/**
 * Whether the run watched effects and would have noticed a defect in them. Only then may a line say "exactly once" or
 * "0 lost".
 */
export function isProved(report: Report): boolean {
  return reportsIn(report).every((part) => {
    const { summary, proof = [] } = part;
    const isOpen = [summary?.twice, summary?.lost].some(
      (one) => one?.state === "inconclusive" || one?.state === "unchecked" || one?.questions.length,
    );
    return !isResponsesOnly(part) && !isOpen && !proof.some(isUnproved);
  });
}

export function knownText({ lastAnswer, effects, charges, record }: Reconciled["unresolved"][number]): string {
  const facts = [
    counted(effects, "effect"),
    ...(charges === null ? [] : [counted(charges, "charge")]),
    record === null ? "no record" : `record ${record}`,
  ];
  return `last response ${lastAnswer}; ${facts.join(", ")}`;
}
