/**
 * Adds the comparison with an earlier load (`--baseline`) to a finished report. Baseline thresholds never affect the
 * rate search, and never hide a violation.
 */

import { changeText, isShare, valueText } from "../report/baseline-lines.ts";
import type { Baseline, Comparison } from "../report/load-baseline.ts";
import type { LoadReport } from "../report/load-report.ts";
import { thresholdText } from "../report/load-words.ts";
import { type ChangeLimit, keepsLimit } from "./change-limit.ts";
import { comparedLoad, differencesOf, valuesIn } from "./compared-load.ts";
import { whyEasy, whySlowed, withoutNoise } from "./noise.ts";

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
  const isKept = keepsLimit(limit, before, now);
  const doubt = isKept
    ? (decisive ?? whyEasy(comparison.before, comparison.now))
    : whyNoise(limit, comparison, [before, now]);
  return doubt === null
    ? { text, result: isKept ? "met" : "missed", reason: found }
    : unknown(`${found}, but ${doubt}`);
}

/** Why the machine may be the cause of a missed limit. Null if it cannot be. */
function whyNoise(limit: ChangeLimit, comparison: Comparison, values: readonly [number, number]): string | null {
  const { figure } = limit;
  if (keepsLimit(limit, ...withoutNoise(figure, comparison, values)))
    return "it varies by as much within each load. `bench --against` compares two versions without that noise";
  // A slow machine causes errors only through timeouts and refusals.
  const isOfSpeed = !isShare(figure) || (comparison.now.values?.shed ?? 0) > 0;
  return isOfSpeed ? whySlowed(comparison.before, comparison.now) : null;
}
