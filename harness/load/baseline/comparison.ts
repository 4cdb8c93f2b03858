/**
 * Adds the comparison with an earlier load (`--baseline`) to a finished report. Baseline thresholds never affect the
 * rate search, and never hide a violation.
 */

import { changeText, valueText } from "../report/baseline-lines.ts";
import type { Baseline, Comparison } from "../report/load-baseline.ts";
import type { LoadReport } from "../report/load-report.ts";
import { thresholdText } from "../report/load-words.ts";
import { type ChangeLimit, keepsLimit } from "./change-limit.ts";
import { comparedLoad, differencesOf, valuesIn } from "./compared-load.ts";

type Judged = LoadReport["thresholds"][number];

export function withComparison(
  report: LoadReport,
  baseline: Baseline | undefined,
  limits: readonly ChangeLimit[],
): LoadReport {
  const now = comparedLoad(report);
  const isPart = (report.shard?.count ?? 1) > 1;
  const differences = baseline === undefined ? [] : differencesOf(baseline.before, now);
  const warnings = [...(now.doubt === null ? [] : [`this load ${now.doubt}`]), ...differences.map(({ text }) => text)];
  const comparison = baseline && { file: baseline.file, before: baseline.before, now, warnings };
  const decisive = differences.find(({ isDecisive }) => isDecisive)?.text;
  const judged = limits.map(
    (limit): Judged =>
      isPart
        ? { text: limit.text, result: "unknown", reason: "only the merge of all shards decides" }
        : judgeLimit(limit, comparison, decisive),
  );
  const open = judged.filter(({ result }) => result !== "met" && !isPart);
  const own = open.some(({ result }) => result === "missed") ? "missed" : open.length > 0 ? "inconclusive" : "pass";
  return {
    ...report,
    ...(comparison && { baseline: comparison }),
    result: report.result === "pass" ? own : report.result,
    reasons: [...report.reasons, ...open.map(thresholdText)],
    thresholds: [...report.thresholds, ...judged],
  };
}

/** `decisive` says why the loads differ so much that meeting the limit proves nothing. */
function judgeLimit(limit: ChangeLimit, comparison: Comparison | undefined, decisive: string | undefined): Judged {
  const { text, figure, operation } = limit;
  const unknown = (reason: string): Judged => ({ text, result: "unknown", reason });
  if (comparison === undefined) return unknown("there is no baseline: add --baseline <load.json>");
  const [before, now] = [comparison.before, comparison.now].map((load) => valuesIn(load, operation)?.[figure]);
  if (before === undefined || now === undefined) return unknown("one of the two loads sent no such request");
  const change = before === now ? "" : ` (${changeText(figure, before, now)})`;
  const found = `measured ${valueText(figure, now)}${change}, and the baseline has ${valueText(figure, before)}`;
  if (comparison.now.doubt !== null) return unknown(`${found}, but this load ${comparison.now.doubt}`);
  if (!keepsLimit(limit, before, now)) return { text, result: "missed", reason: found };
  return decisive === undefined ? { text, result: "met", reason: found } : unknown(`${found}, but ${decisive}`);
}
