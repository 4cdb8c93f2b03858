/**
 * Builds the summary. For each kind of harm, it says whether the run found it, left it undecided, or could not check
 * it.
 */

import { counted } from "../core/counted.ts";
import { combine, INVARIANT_IDS, type InvariantId } from "../model/run/invariant.ts";
import type { PlaceProof } from "../model/run/proof.ts";
import type { Harm } from "../model/target/harm.ts";
import { IN_TRIALS, mayHideWrongAnswers } from "./not-covered.ts";
import { isKeylessRun } from "./parts/report-parts.ts";
import { sourcesOf } from "./remarks/sources.ts";
import type { Report } from "./report.ts";
import type { Summary, SummaryResult } from "./summary.ts";

/** Extra input for the summary, because the report lists only some of the violations. */
export interface Seen {
  readonly found: readonly {
    readonly scenario: string;
    readonly state: "broken" | "advice" | "limit";
    readonly violation: { readonly harm?: Harm | undefined; readonly kind?: string | undefined };
  }[];
  /** The note about a key that was still in progress when its client stopped. */
  readonly abandoned?: string | undefined;
  /** Describes the locked keys that will expire in time, but only after the run. */
  readonly endingClaims?: string | null;
  /** Why an effect could not be counted. */
  readonly blindSpot?: string | undefined;
  /** Why the outcome of a job is unknown. */
  readonly unknownJob?: string | undefined;
  /** The results of the self-check with planted defects. Absent if it did not run, for example after a failure. */
  readonly proof?: readonly PlaceProof[] | undefined;
}

type Finding = Pick<SummaryResult, "state" | "reason"> & Partial<Pick<SummaryResult, "scenarios" | "isUnproved">>;

const OF_GROUPS = [
  "same-fact-counts-once",
  "any-order-same-state",
  "once-per-object",
  "each-item-once",
  "race-ends-as-sequence",
  "ends-as-clean-sequence",
] as const;

/** For each harm, the invariants whose pass proves that a run checked for it. Any invariant can report the harm. */
const LOOKED_FOR_BY: Readonly<Record<Harm, readonly InvariantId[]>> = {
  twice: ["at-most-one-effect", "consumed-once", "one-downstream-operation", "totals-count-once", ...OF_GROUPS],
  lost: ["acknowledged-effect-exists", "acknowledged-message-has-its-effect", "totals-count-once", ...OF_GROUPS],
  "wrong-answer": ["scopes-are-isolated", "no-replay-across-mismatch"],
  stuck: ["every-key-resolves"],
  "fails-for-good": ["every-key-resolves"],
};

export function summaryOf(report: Report, seen: Seen): Summary {
  const ofHarm = (harm: Harm | undefined): Seen["found"] => seen.found.filter((one) => one.violation.harm === harm);
  const resultOf = (harm: Harm): SummaryResult => {
    const open = (report.weakEvidence ?? []).filter(({ harms }) => harms?.includes(harm));
    const questions = [...new Set(open.flatMap(({ name }) => name ?? []))];
    const undecided: Finding | null =
      questions.length === 0 ? null : { state: "inconclusive", reason: `a question is open: ${questions.join(", ")}` };
    const finding = foundResult(ofHarm(harm), report) ?? undecided ?? withoutHarm(harm, report, seen);
    return { scenarios: [], ...besideOpenScenarios(finding, report), questions };
  };
  const promises = foundResult(ofHarm(undefined), report) ?? cleanResult(INVARIANT_IDS, report, {});
  return {
    twice: resultOf("twice"),
    lost: resultOf("lost"),
    "wrong-answer": resultOf("wrong-answer"),
    stuck: resultOf("stuck"),
    "fails-for-good": resultOf("fails-for-good"),
    promises: { scenarios: [], ...promises, questions: [] },
  };
}

/**
 * Changes the summary's result for wrong responses from `held` to `partial`, if some trials that could find a wrong
 * response did not run.
 */
export function besideOpenCells(report: Report): Report {
  const { summary } = report;
  if (summary?.["wrong-answer"].state !== "held" || !mayHideWrongAnswers(report)) return report;
  const partial: SummaryResult = { ...summary["wrong-answer"], state: "partial", reason: IN_TRIALS };
  return { ...report, summary: { ...summary, "wrong-answer": partial } };
}

/** Downgrades a clean result to `partial` if a scenario was inconclusive, because it may hide a defect. */
function besideOpenScenarios(finding: Finding, { scenarios }: Report): Finding {
  const open = scenarios.filter(({ verdict }) => verdict === "inconclusive").length;
  if (finding.state !== "held" || open === 0) return finding;
  return { state: "partial", reason: `apart from ${counted(open, "inconclusive scenario")}` };
}

/** Returns the summary result for the most severe kind of violation, or null if there is no violation. */
export function foundResult(found: Seen["found"], { verdict, reasons }: Report): Finding | null {
  for (const state of ["broken", "advice", "limit"] as const) {
    const scenarios = [...new Set(found.filter((one) => one.state === state).map(({ scenario }) => scenario))];
    if (scenarios.length === 0) continue;
    // A violation in a run that did not fail means unreliable evidence, for example after an environment failure.
    if (state === "broken" && verdict !== "fail")
      return { state: "inconclusive", scenarios, reason: reasons.join("; ") };
    return { state, scenarios };
  }
  return null;
}

/** The result for a harm or promise that none of these invariants found violated. */
export function cleanResult(ids: readonly string[], report: Report, { abandoned }: Pick<Seen, "abandoned">): Finding {
  if (abandoned !== undefined && ids.includes("every-key-resolves"))
    return { state: "inconclusive", reason: abandoned };
  const looks = report.invariants.filter(({ id }) => ids.includes(id));
  // An invariant that failed for another reason counts as a pass here, because it checked for this harm and did not
  // find it.
  const result = combine(looks.map(({ verdict }) => (verdict === "fail" ? "pass" : verdict)));
  const reason = looks.find(({ verdict }) => verdict === result)?.reasons[0] ?? "no scenario checked it";
  if (result === "skip") return { state: "unchecked", reason };
  if (result === "inconclusive") return { state: "inconclusive", reason };
  if (report.scenarios.some(({ skipKind }) => skipKind === "bail"))
    return { state: "unchecked", reason: "--bail ended the run before all its scenarios" };
  if (report.scenarios.some(({ skipKind, verdict }) => skipKind === "quick" && verdict === "fail"))
    return { state: "unchecked", reason: "--quick ended a slow group at its first failure" };
  return report.ending === "done" ? { state: "held" } : { state: "inconclusive", reason: report.reasons.join("; ") };
}

function withoutHarm(harm: Harm, report: Report, seen: Seen): Finding {
  const clean = cleanResult(LOOKED_FOR_BY[harm], report, seen);
  if (harm === "twice" || harm === "lost")
    return clean.state === "held" ? ifProved(harm, ofEffects(harm, report, seen), seen) : clean;
  if (harm === "stuck" && clean.state === "held" && seen.endingClaims)
    return { state: "partial", reason: `apart from ${seen.endingClaims}; the run did not wait for that` };
  if (
    clean.state !== "inconclusive" &&
    harm === "wrong-answer" &&
    report.watched?.leads?.some((lead) => lead.harm === harm)
  )
    return { state: "partial", reason: "for equal payloads; another payload got the first response" };
  if (harm !== "wrong-answer" || clean.state !== "unchecked" || report.watched?.isReceiver) return clean;
  const ofRetries = cleanResult(["refusal-is-true"], report, seen);
  // If a retry got a different response, only the user can say whether it was misleading.
  const differs = report.invariants.some(({ id, verdict }) => id === "replay-is-identical" && verdict === "fail");
  return ofRetries.state === "held" &&
    !differs &&
    !seen.found.some(({ violation }) => violation.kind === "several-results")
    ? { state: "partial", reason: "for retries; other users and payloads not checked" }
    : clean;
}

/** Keeps a pass only if the self-check found a place where a planted defect fails the run. */
function ifProved(harm: "twice" | "lost", finding: Finding, { proof }: Seen): Finding {
  const control = harm === "twice" ? "second" : "missing";
  const isTick = finding.state === "held" || finding.state === "partial";
  if (!isTick || proof === undefined || proof.some((place) => place[control] === "fails")) return finding;
  return { state: "unchecked", reason: `no ${control} write that the run planted would fail it`, isUnproved: true };
}

/** Decides how far the run rules out duplicate or lost effects. That needs a watched table, query, or dependency. */
function ofEffects(harm: "twice" | "lost", report: Report, { blindSpot, unknownJob }: Seen): Finding {
  const keys = report.reconciliation.counts[harm === "twice" ? "duplicated" : "lost"];
  // A count of harmed keys never goes with a tick, even if no violation explains it.
  if (keys > 0)
    return { state: "inconclusive", reason: "some keys are counted as duplicated or lost, but no check failed" };
  if (harm === "lost" && unknownJob !== undefined) return { state: "inconclusive", reason: unknownJob };
  const [unresolved] = report.reconciliation.unresolved;
  if (unresolved !== undefined)
    return { state: "inconclusive", reason: `the outcome of ${unresolved.reference} is unresolved` };
  const { undecided = 0 } = report.reconciliation.counts;
  const noun = isKeylessRun(report) ? "trial" : "operation";
  if (harm === "lost" && undecided > 0 && blindSpot === undefined)
    return { state: "partial", reason: `apart from ${counted(undecided, noun)} that the run could not decide` };
  const { tables, queries, dependencies } = sourcesOf(report);
  if (tables.length + queries.length > 0)
    return blindSpot === undefined ? { state: "held" } : { state: "inconclusive", reason: blindSpot };
  return dependencies.length === 0
    ? { state: "unchecked", reason: "the run watched no effects" }
    : { state: "partial", reason: `at ${dependencies.join(", ")}; no table showed an effect` };
}
