/** Compares the reports that two builds produce for the same history. It ignores wording, which may change freely. */
import type { Report } from "../../report/report.ts";

/** Each function extracts the facts of one topic from a report. It must also work on reports of earlier builds. */
const TOPICS: Readonly<Record<string, (report: Report) => readonly string[]>> = {
  verdict: ({ verdict }) => [verdict],
  "violated invariants": ({ invariants }) => invariants.flatMap(({ id, verdict }) => (verdict === "fail" ? id : [])),
  harms: ({ invariants, limits = [] }) => [
    ...invariants.flatMap(({ violations }) => violations.flatMap(({ harm }) => harm ?? [])),
    ...limits.map(({ harm }) => `${harm} (a documented limit)`),
  ],
  keys: ({ reconciliation }) =>
    Object.entries(reconciliation.counts).flatMap(([outcome, count]) => (count === 0 ? [] : `${count} ${outcome}`)),
  "open questions": ({ weakEvidence = [] }) => weakEvidence.map(({ choices, message }) => choices[0]?.line ?? message),
  routes: ({ routes = [] }) => routes.map(({ route, result, repeat }) => [route, result, repeat].join(" ").trim()),
  repairs: ({ causes = [] }) => causes.flatMap(({ repair }) => repair ?? []),
};

/**
 * Returns one line per differing topic, such as `verdict: pass -> fail`. Values that both reports share are omitted.
 */
export function differencesBetween(before: Report, after: Report): readonly string[] {
  return Object.entries(TOPICS).flatMap(([topic, factsOf]) => {
    // Skip this topic if the other build is too old to report routes (before commit 4f3c183b).
    if (topic === "routes" && before.routes === undefined) return [];
    const gone = onlyIn(factsOf(before), factsOf(after));
    const added = onlyIn(factsOf(after), factsOf(before));
    return gone.length + added.length === 0 ? [] : `${topic}: ${inWords(gone)} -> ${inWords(added)}`;
  });
}

function onlyIn(facts: readonly string[], others: readonly string[]): readonly string[] {
  return [...new Set(facts)].filter((fact) => !others.includes(fact));
}

function inWords(facts: readonly string[]): string {
  return facts.join(", ") || "(none)";
}
