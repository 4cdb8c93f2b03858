/**
 * Builds the summary rows that every format prints: one per harm, one if a contract promise is broken, and one for
 * user-defined rules.
 */

import { blockedText } from "../../core/span-text.ts";
import { HARM_IDS } from "../../model/target/harm.ts";
import { firstSentence } from "../first-sentence.ts";
import { mayHideWrongAnswers, noneFound, notCovered } from "../not-covered.ts";
import { isKeylessRun } from "../parts/report-parts.ts";
import type { Report } from "../report.ts";
import type { Summary, SummaryResult } from "../summary.ts";
import { counted } from "./counted.ts";
import { resultOf, stateOf } from "./failures/known-text.ts";
import { fewNames } from "./few-names.ts";

export interface SummaryRow {
  readonly id: keyof Summary | "rules";
  /** `known` means that the harm was found but does not fail the run. */
  readonly state: Report["verdict"] | "known";
  readonly label: string;
  readonly text: string;
}

const LABELS: Readonly<Record<keyof Summary, string>> = {
  twice: "duplicate effects",
  lost: "lost effects",
  "wrong-answer": "wrong responses",
  stuck: "stuck retries",
  "fails-for-good": "permanent failures",
  promises: "broken promises",
};

/** The harms that only the idempotency key scenarios check. */
const OF_KEYS = ["wrong-answer", "stuck", "fails-for-good"];

const OF_RULES = "owner-rules-hold";

/** The maximum number of questions that a row names. The list of questions shows all names. */
const QUESTIONS_NAMED_MAX = 5;

export function summaryRows(report: Report): readonly SummaryRow[] {
  const { summary } = report;
  if (summary === undefined) return [];
  const { state, scenarios } = summary.promises;
  const hasBrokenRule = report.invariants.some(({ id, verdict }) => id === OF_RULES && verdict === "fail");
  const isOnlyRule = hasBrokenRule && brokenPromises(report, scenarios).length === 0;
  const ids = [
    ...HARM_IDS.filter(
      (harm) => !isKeylessRun(report) || !OF_KEYS.includes(harm) || summary[harm].state !== "unchecked",
    ),
    ...(scenarios.length > 0 && state !== "advice" && !isOnlyRule ? (["promises"] as const) : []),
  ];
  const rows = ids.map((id) => ({
    id,
    label: LABELS[id],
    ...withQuestions(summary[id], wordsOf(id, summary[id], report)),
  }));
  return [...rows, ...ruleRows(report)];
}

function ruleRows(report: Report): readonly SummaryRow[] {
  const { rules = [] } = report.watched ?? {};
  const found = report.invariants.find(({ id }) => id === OF_RULES);
  return found === undefined ? [] : [{ id: "rules", label: "broken rules", ...ruleWords(report, found, rules.length) }];
}

function ruleWords(
  report: Report,
  { verdict, level, violations, reasons }: Report["invariants"][number],
  count: number,
): Words {
  if (verdict === "skip") return { state: "skip", text: "not checked" };
  // An open question about a table does not affect the result of a rule.
  if (verdict === "pass" && report.ending === "done")
    return { state: "pass", text: `none found: ${counted(count, "rule")} held` };
  if (verdict !== "fail" || report.verdict === "inconclusive") {
    const why = verdict === "fail" ? "found in an unreliable run" : (reasons[0] ?? "the run ended early");
    return { state: "inconclusive", text: `not decided: ${why}` };
  }
  const names = fewNames([...new Set(violations.flatMap(({ rule }) => rule?.name ?? []))]);
  return { state: level === "must" ? stateOf(report, "fail", "invariant", OF_RULES) : "known", text: names };
}

/** The invariants that were violated without causing harm. User-defined rules have their own row. */
function brokenPromises({ invariants }: Report, scenarios: readonly string[]): readonly string[] {
  return invariants
    .filter(
      ({ id, level, violations }) =>
        id !== OF_RULES &&
        level === "must" &&
        violations.some(({ harm, scenario }) => !harm && scenarios.includes(scenario)),
    )
    .map((invariant) => invariant.id);
}

type Words = Pick<SummaryRow, "state" | "text">;

function withQuestions({ questions, scenarios }: SummaryResult, { state, text }: Words): Words {
  if (questions.length === 0) return { state, text };
  const open = `undecided: ${fewNames(questions, QUESTIONS_NAMED_MAX)}`;
  return { state: state === "fail" ? state : "inconclusive", text: scenarios.length === 0 ? open : `${text}; ${open}` };
}

function wordsOf(id: keyof Summary, { state, scenarios, reason, isUnproved }: SummaryResult, report: Report): Words {
  const { known, watched, failsOnLimits } = report;
  // Name the broken promises here, because the list of failures may show them only as part of another cause.
  const promises = brokenPromises(report, scenarios);
  const which = id === "promises" && promises.length > 0 ? `: ${fewNames(promises)}` : blockedFor(id, report);
  const found = `found in ${counted(scenarios.length, "scenario")}${state === "broken" ? which : ""}`;
  switch (state) {
    case "held":
    case "partial": {
      const open = id === "promises" ? [] : notCovered(report, id);
      const text = noneFound(open, state === "partial" ? reason : undefined) + withoutProof(id, report);
      return { state: id === "wrong-answer" && mayHideWrongAnswers(report) ? "skip" : "pass", text };
    }
    case "unchecked": {
      if (isUnproved) return { state: "skip", text: `not proved: ${reason}` };
      const isMoot = id === "wrong-answer" && watched?.isReceiver;
      return { state: "skip", text: isMoot ? "does not apply to webhooks and queues" : "not checked" };
    }
    case "inconclusive":
      return { state, text: notDecided(scenarios.length === 0 ? reason : `${found} of an unreliable run`) };
    case "limit":
      return { state: failsOnLimits ? "fail" : "known", text: `${found}; a documented limit` };
    case "advice":
      return { state: "known", text: `${found}; does not fail the run` };
    case "broken": {
      const isKnown = known?.new.every(({ scenario }) => !scenarios.includes(scenario));
      return isKnown ? { state: "known", text: `${found}; known` } : { state: "fail", text: found };
    }
  }
}

function notDecided(reason: string | undefined): string {
  return reason ? `not decided: ${firstSentence(reason)}` : "not decided";
}

/** Says how long a claimed key stays blocked, if the run has read that duration. */
function blockedFor(id: keyof Summary, { invariants }: Report): string {
  const blocked = invariants
    .flatMap(({ violations }) => violations)
    .find(({ kind, harm }) => kind === "claim-outlasts-client" && harm === id);
  return blocked === undefined ? "" : `: ${blockedText(blocked.durationMs)}`;
}

/**
 * Adds a caveat if a run passes with known failures. A run with any failure skips the self-check, which plants defects.
 */
function withoutProof(id: keyof Summary, report: Report): string {
  const isAccepted = report.verdict === "fail" && resultOf(report) !== "fail";
  return isAccepted && (id === "twice" || id === "lost") ? "; not proved where a failure is known" : "";
}
