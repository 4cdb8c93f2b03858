/** The final state of the keys, in words: one line of counts, and one line for each key that cannot be resolved. */
import type { Report } from "../report.ts";
import { counted } from "./counted.ts";

type Reconciled = Report["reconciliation"];

/** Counts of zero are shown too: they say what did not go wrong. */
export function countsText({ counts, notCompared, reason }: Reconciled): string {
  if (reason !== null) return `not reconciled: ${reason}`;
  const words = Object.entries(counts).map(([name, count]) => `${count} ${name.replaceAll("-", " ")}`);
  return [...words, ...(notCompared > 0 ? [`${notCompared} beyond retention`] : [])].join(", ");
}

export function knownText({ lastAnswer, effects, charges, record }: Reconciled["unresolved"][number]): string {
  const facts = [
    counted(effects, "effect"),
    ...(charges === null ? [] : [counted(charges, "charge")]),
    record === null ? "no record" : `record ${record}`,
  ];
  return `last response ${lastAnswer}; ${facts.join(", ")}`;
}
