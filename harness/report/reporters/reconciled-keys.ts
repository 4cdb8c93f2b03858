/** The final state of the keys, in words: one line of counts, and one line for each key that cannot be resolved. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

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

/** These are shown even if they are zero: they say what did not go wrong. */
const ALWAYS = ["duplicated", "lost"];

export function countsText({ reconciliation, summary, watched }: Report): string {
  const { counts, notCompared, reason } = reconciliation;
  if (reason !== null) return `not reconciled: ${reason}`;
  const words = Object.entries(WORDS).flatMap(([name, text]) => {
    const count = counts[name as keyof typeof WORDS] ?? 0;
    return count > 0 || ALWAYS.includes(name) ? `${count} ${text}` : [];
  });
  const isOpen = [summary?.twice, summary?.lost].some((one) => one?.state === "inconclusive" || one?.questions.length);
  // Without its noun, the count reads like an HTTP status.
  const once = `${counted(counts["exactly-once"], watched?.groups ? "object" : "operation")} ${isOpen ? "had one effect as far as the run could decide" : "took effect exactly once"}`;
  return [once, ...words, ...(notCompared > 0 ? [`${notCompared} reused after they had expired`] : [])].join(", ");
}

export function knownText({ lastAnswer, effects, charges, record }: Reconciled["unresolved"][number]): string {
  const facts = [
    counted(effects, "effect"),
    ...(charges === null ? [] : [counted(charges, "charge")]),
    record === null ? "no record" : `record ${record}`,
  ];
  return `last response ${lastAnswer}; ${facts.join(", ")}`;
}
