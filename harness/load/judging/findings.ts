/**
 * The judge's findings for one or more windows (parts of a load's history). Times are in milliseconds on the history's
 * clock.
 */
import { counted } from "../../core/counted.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import type { JudgedLoad, LoadReport, LoadViolation } from "../report/load-report.ts";
import { joinedWarnings, joinedWatched, NOTHING_WATCHED, type Warning, type Watched } from "../report/load-watched.ts";

/** The most gaps to report. More would tell the reader nothing new. */
const GAPS_MAX = 3;

export interface Findings extends Omit<JudgedLoad, "hasGroundTruth"> {
  /** One entry for each violated invariant, with a count and an example. */
  readonly violations: readonly LoadViolation[];
  /** When the first request of each violation was sent. */
  readonly violatedAtMs: readonly number[];
  /** The number of violations that the target file documents as known limits. */
  readonly limited: number;
  /**
   * For a load without a ground truth: whether the responses distinguish a replay from a second execution. Null if
   * there is no evidence.
   */
  readonly tellsReplays: boolean | null;
  readonly watched: Watched;
  readonly weakEvidence: readonly Warning[];
  /** Sentences for the report that say where the load may have missed an effect. */
  readonly blindSpots: readonly string[];
  /** The ids of the tables and calls for which `watched.omitted` already warns that duplicates may be hidden. */
  readonly inexact?: readonly string[];
  /** Set only in the findings of a whole load that watched tables or calls. */
  readonly watching?: LoadReport["watching"];
  /** Set only in the findings of a whole load without a violation. */
  readonly proof?: LoadReport["proof"];
}

export const NO_FINDINGS: Findings = {
  operations: 0,
  duplicated: 0,
  gaps: [],
  violations: [],
  violatedAtMs: [],
  limited: 0,
  tellsReplays: null,
  watched: NOTHING_WATCHED,
  weakEvidence: [],
  blindSpots: [],
};

/** Empty evidence, for a violation that was found by a count or a rule, and so has no requests to show. */
export const NO_REQUESTS = { key: null, attempts: [], history: null, page: null };

export function together(one: Findings, other: Findings): Findings {
  return {
    operations: one.operations + other.operations,
    duplicated: one.duplicated + other.duplicated,
    ...((one.isEstimate ?? other.isEstimate) && { isEstimate: true as const }),
    gaps: [...new Set([...one.gaps, ...other.gaps])].slice(0, GAPS_MAX),
    violations: combinedViolations([...one.violations, ...other.violations]),
    violatedAtMs: one.violatedAtMs.concat(other.violatedAtMs),
    limited: one.limited + other.limited,
    tellsReplays: one.tellsReplays || (other.tellsReplays ?? one.tellsReplays),
    watched: joinedWatched(one.watched, other.watched),
    weakEvidence: joinedWarnings([...one.weakEvidence, ...other.weakEvidence]),
    blindSpots: [...new Set([...one.blindSpots, ...other.blindSpots])],
    ...((one.inexact ?? other.inexact) && { inexact: [...(one.inexact ?? []), ...(other.inexact ?? [])] }),
  };
}

/** The sort key of a violation. The most serious harm has the lowest number. */
export function rankOf({ harm }: { readonly harm?: LoadViolation["harm"] }): number {
  return harm === undefined ? HARM_IDS.length : HARM_IDS.indexOf(harm);
}

/**
 * One violation per invariant and per rule of the target file, with the earliest as its example. The worst harm comes
 * first.
 */
export function combinedViolations(all: readonly LoadViolation[]): LoadViolation[] {
  const byInvariant = new Map<string, LoadViolation>();
  for (const one of all.toSorted((a, b) => rankOf(a) - rankOf(b) || a.atMs - b.atMs)) {
    const name = `${one.invariant} ${one.rule}`;
    const first = byInvariant.get(name) ?? { ...one, count: 0 };
    const operations = [...new Set([...(first.operations ?? []), ...(one.operations ?? [])])];
    // A rule's counts are not added up, because shards that share a database each find all its rows.
    byInvariant.set(name, {
      ...first,
      ...(operations.length > 0 && { operations }),
      count: one.rule === undefined ? first.count + one.count : Math.max(first.count, one.count),
    });
  }
  return [...byInvariant.values()];
}

export function gapOf(reason: string): Findings {
  return { ...NO_FINDINGS, gaps: [reason] };
}

/** Creates findings that only note something that was not watched or not judged. */
export function omission(sentence: string): Findings {
  return { ...NO_FINDINGS, watched: { ...NOTHING_WATCHED, omitted: [sentence] } };
}

/** Drops lost effects, for a load in which a missing effect proves nothing. `gap` says why. */
export function withoutLosses(findings: Findings, gap: string): Findings {
  const violations = findings.violations.filter(({ harm }) => harm !== "lost");
  return {
    ...findings,
    violations,
    violatedAtMs: violations.length > 0 ? findings.violatedAtMs : [],
    gaps: [gap, ...findings.gaps],
  };
}

/** Turns lost effects into a gap, for a load that ended before they were proved lost. `gap` says why. */
export function withoutOpenLosses(findings: Findings, gap: string): Findings {
  const counts = findings.violations.flatMap(({ harm, count }) => (harm === "lost" ? count : []));
  if (counts.length === 0) return { ...findings, gaps: [gap, ...findings.gaps] };
  const missing = `${counted(Math.max(...counts), "acknowledged operation")} had no effect at the last look, which may be late or lost`;
  return withoutLosses({ ...findings, gaps: [missing, ...findings.gaps] }, gap);
}
