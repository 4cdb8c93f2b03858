/** One result for each harm, over all parts of a target file. */

import type { Summary, SummaryResult } from "../summary.ts";
import { idIn } from "./report-parts.ts";

interface SummaryPart {
  readonly name: string;
  readonly folder: string;
  /** Left out if the part was not tested. */
  readonly summary: Summary | undefined;
}

const WORST_FIRST = ["broken", "inconclusive", "limit", "advice", "partial", "held", "unchecked"] as const;
const UNTESTED: SummaryResult = { state: "unchecked", scenarios: [], questions: [], reason: "it was not tested" };

export function joinedSummary(parts: readonly SummaryPart[]): Summary {
  const resultOf = (id: keyof Summary): SummaryResult =>
    joinedResult(parts.map(({ name, folder, summary }) => ({ name, folder, ...(summary?.[id] ?? UNTESTED) })));
  return {
    twice: resultOf("twice"),
    lost: resultOf("lost"),
    "wrong-answer": resultOf("wrong-answer"),
    stuck: resultOf("stuck"),
    "fails-for-good": resultOf("fails-for-good"),
    promises: resultOf("promises"),
  };
}

type PartResult = SummaryResult & Omit<SummaryPart, "summary">;

function joinedResult(results: readonly PartResult[]): SummaryResult {
  const state = WORST_FIRST.find((one) => results.some((result) => result.state === one)) ?? "unchecked";
  const worst = results.filter((result) => result.state === state);
  const found = {
    scenarios: worst.flatMap(({ folder, scenarios }) => scenarios.map((id) => idIn(folder, id))),
    questions: [...new Set(results.flatMap(({ questions }) => questions))],
  };
  // The result is `partial` if some parts did not check for the harm.
  if (state === "partial" || (state === "held" && worst.length < results.length))
    return { state: "partial", ...found, reason: whereChecked(results) };
  const reason = worst.flatMap(({ name, reason }) => (reason === undefined ? [] : `[${name}] ${reason}`)).join("; ");
  const isUnproved = worst.some((result) => result.isUnproved);
  return { state, ...found, ...(reason !== "" && { reason }), ...(isUnproved && { isUnproved }) };
}

/** Lists the parts that checked for the harm. The text follows the words "none found". */
function whereChecked(results: readonly PartResult[]): string {
  const held = results.filter(({ state }) => state === "held").map(({ name }) => name);
  return [
    ...(held.length > 0 ? [`in ${held.join(" and ")}`] : []),
    ...results.flatMap(({ state, name, reason }) => (state === "partial" ? `in ${name} ${reason}` : [])),
  ].join("; ");
}
