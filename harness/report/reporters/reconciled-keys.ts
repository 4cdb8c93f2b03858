/** The final state of the keys, in words: one line of counts, and one line for each key that cannot be resolved. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

type Reconciled = Report["reconciliation"];

const WORDS: Readonly<Record<keyof Reconciled["counts"], string>> = {
  "exactly-once": "exactly once",
  duplicated: "duplicated",
  lost: "lost",
  ghost: "refused but executed",
  refused: "refused without an effect",
  "resolved-unknown": "without a final response but with at most one effect",
  "unresolved-unknown": "without a final response and inconsistent",
  "failed-for-good": "failed at every retry",
  undecided: "undecided",
};

/** These are shown even if they are zero: they say what did not go wrong. */
const ALWAYS = ["exactly-once", "duplicated", "lost"];

export function countsText({ counts, notCompared, reason }: Reconciled): string {
  if (reason !== null) return `not reconciled: ${reason}`;
  const words = Object.entries(WORDS).flatMap(([name, text]) => {
    const count = counts[name as keyof typeof WORDS] ?? 0;
    return count > 0 || ALWAYS.includes(name) ? `${count} ${text}` : [];
  });
  return [...words, ...(notCompared > 0 ? [`${notCompared} reused after they had expired`] : [])].join(", ");
}

export function knownText({ lastAnswer, effects, charges, record }: Reconciled["unresolved"][number]): string {
  const facts = [
    counted(effects, "effect"),
    ...(charges === null ? [] : [counted(charges, "charge")]),
    record === null ? "no record" : `record ${record}`,
  ];
  return `last response ${lastAnswer}; ${facts.join(", ")}`;
}
