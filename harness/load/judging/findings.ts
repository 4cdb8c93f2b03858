/** What the judge has found in one window, or in many. Times are in milliseconds on the clock of the histories. */
import { HARM_IDS } from "../../model/target/harm.ts";
import type { JudgedLoad, LoadViolation } from "../../report/load-report.ts";

/** Further ones say nothing new to the reader. */
const GAPS_MAX = 3;

export interface Findings extends Omit<JudgedLoad, "hasGroundTruth"> {
  /** One for each invariant. */
  readonly violations: readonly LoadViolation[];
  /** When the first request of each violation was sent. */
  readonly violatedAtMs: readonly number[];
  /** Harm that the target file documents as a limit. */
  readonly limited: number;
  /** Without a ground truth: do the responses tell a replay from a second execution? Null: nothing shows it. */
  readonly tellsReplays: boolean | null;
}

export const NO_FINDINGS: Findings = {
  operations: 0,
  duplicated: 0,
  gaps: [],
  violations: [],
  violatedAtMs: [],
  limited: 0,
  tellsReplays: null,
};

export function together(one: Findings, other: Findings): Findings {
  return {
    operations: one.operations + other.operations,
    duplicated: one.duplicated + other.duplicated,
    gaps: [...new Set([...one.gaps, ...other.gaps])].slice(0, GAPS_MAX),
    violations: combinedViolations([...one.violations, ...other.violations]),
    violatedAtMs: one.violatedAtMs.concat(other.violatedAtMs),
    limited: one.limited + other.limited,
    tellsReplays: one.tellsReplays || (other.tellsReplays ?? one.tellsReplays),
  };
}

/** The worst harm has the lowest number. */
export function rankOf({ harm }: { readonly harm?: LoadViolation["harm"] }): number {
  return harm === undefined ? HARM_IDS.length : HARM_IDS.indexOf(harm);
}

/** One for each invariant, with the earliest as its example. The worst harm comes first. */
export function combinedViolations(all: readonly LoadViolation[]): LoadViolation[] {
  const byInvariant = new Map<string, LoadViolation>();
  for (const one of all.toSorted((a, b) => rankOf(a) - rankOf(b) || a.atMs - b.atMs)) {
    const first = byInvariant.get(one.invariant);
    byInvariant.set(one.invariant, first === undefined ? one : { ...first, count: first.count + one.count });
  }
  return [...byInvariant.values()];
}

export function gapOf(reason: string): Findings {
  return { ...NO_FINDINGS, gaps: [reason] };
}

/** Second effects that came after their windows had passed. */
export function lateDuplicates(markers: readonly string[], statement: string, atMs: number): Findings {
  const [first] = markers;
  if (first === undefined) return NO_FINDINGS;
  const violation: LoadViolation = {
    invariant: "at-most-one-effect",
    statement,
    harm: "twice",
    count: markers.length,
    atMs,
    message: `${first} took effect again, long after its last request. With --keep-history, its requests stay in the folder windows`,
    expected: "at most 1 effect",
    actual: "several effects",
    key: null,
    attempts: [],
    history: null,
    page: null,
  };
  return { ...NO_FINDINGS, duplicated: markers.length, violations: [violation], violatedAtMs: [atMs] };
}

/** If the ground truth shows only some effects, a missing one proves nothing. */
export function withoutLosses(findings: Findings): Findings {
  const violations = findings.violations.filter(({ harm }) => harm !== "lost");
  const gap =
    "effects are missing, and so is that of the first or the last plain request. `effects` seems to return only a part of them, such as one page: make it return all";
  return {
    ...findings,
    violations,
    violatedAtMs: violations.length > 0 ? findings.violatedAtMs : [],
    gaps: [gap, ...findings.gaps],
  };
}
