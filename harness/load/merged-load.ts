/** Joins the reports of the shards of one load. It adds counts and histograms, and concludes again from the sums. */

import { joinedProof } from "../operations/judge/proof/joined-proof.ts";
import { withFewQuestions } from "../report/remarks/few-questions.ts";
import { isChangeLimit } from "./baseline/change-limit.ts";
import { conclude } from "./conclusion.ts";
import type { MeasuredStep } from "./figures/step-tally.ts";
import { Tally } from "./figures/tally.ts";
import { mergedPoints } from "./figures/timeline.ts";
import { combinedViolations } from "./judging/findings.ts";
import type { Disruption, LoadFigures, LoadReport } from "./report/load-report.ts";
import { joinedWarnings, joinedWatched } from "./report/load-watched.ts";
import { loadThresholdOf } from "./thresholds.ts";

/**
 * Paths in `reports` must already be relative to the merged report. `gaps`: why the whole is inconclusive, such as a
 * missing shard.
 */
export function mergedLoad(reports: readonly [LoadReport, ...LoadReport[]], gaps: readonly string[]): LoadReport {
  const [{ shard: _, proof: _own, ...first }] = reports;
  const named = (report: LoadReport, text: string): string => `shard ${report.shard?.index}: ${text}`;
  const firstText = (of: (report: LoadReport) => string | null): string | null =>
    reports.flatMap((report) => (of(report) === null ? [] : named(report, of(report) ?? "")))[0] ?? null;
  const sum = (of: (report: LoadReport) => number): number => reports.reduce((total, one) => total + of(one), 0);
  const cut = reports.find(({ ending }) => ending !== "done");
  const stepCount = Math.max(...reports.map(({ steps }) => steps.length));
  const proof = reports.some(({ violations }) => violations.length > 0)
    ? []
    : joinedProof(reports.flatMap(({ proof = [] }) => proof));
  const measured = {
    ...first,
    notes: [...new Set(reports.flatMap(({ notes }) => notes))],
    ending: cut?.ending ?? "done",
    endingMessage: cut === undefined ? null : named(cut, cut.endingMessage ?? "it did not reach its end"),
    total: summed(reports.map(({ total }) => total)),
    steps: Array.from({ length: stepCount }, (__, index) =>
      mergedStep(reports.flatMap(({ steps }) => steps[index] ?? [])),
    ),
    timeline: mergedPoints(reports.map(({ timeline }) => timeline)),
    disruptions: slowestOf(reports.flatMap(({ disruptions }) => disruptions)),
    stillDown: firstText(({ stillDown }) => stillDown),
    generatorFailure: firstText(({ generatorFailure }) => generatorFailure),
    ...(first.otherWork !== undefined && { otherWork: Math.max(...reports.map(({ otherWork = 0 }) => otherWork)) }),
    judged: {
      operations: sum(({ judged }) => judged.operations),
      duplicated: sum(({ judged }) => judged.duplicated),
      ...(reports.some(({ judged }) => judged.isEstimate) && { isEstimate: true as const }),
      hasGroundTruth: reports.every(({ judged }) => judged.hasGroundTruth),
      gaps: reports.flatMap((report) => report.judged.gaps.map((gap) => named(report, gap))),
    },
    ...watchedBy(reports),
    ...(first.spent && {
      spent: {
        writes: sum(({ spent }) => spent?.writes ?? 0),
        reads: sum(({ spent }) => spent?.reads ?? 0),
        throttled: sum(({ spent }) => spent?.throttled ?? 0),
        created: reports.flatMap(({ spent }) => spent?.created ?? []),
        ...(reports.some(({ spent }) => spent?.mayHaveMore) && { mayHaveMore: true as const }),
      },
    }),
    ...(proof.length > 0 && { proof }),
    violations: combinedViolations(reports.flatMap(({ violations }) => violations)),
    shards: reports.map(({ shard, result, total }, index) => ({ index: shard?.index ?? index + 1, result, total })),
  };
  return conclude(
    measured,
    first.thresholds.filter(({ text }) => !isChangeLimit(text)).map(({ text }) => loadThresholdOf(text)),
    gaps,
  );
}

/** Takes the maximum of the change counts, because shards that share a database each read all its changes. */
function watchedBy(reports: readonly LoadReport[]): Pick<LoadReport, "watched" | "weakEvidence" | "watching"> {
  const all = reports.flatMap((report) => report.watched ?? []);
  const watched = all.length > 0 ? all.reduce(joinedWatched) : undefined;
  const weakEvidence = withFewQuestions(
    joinedWarnings(reports.flatMap((report) => report.weakEvidence ?? [])),
    watched,
  );
  const costs = reports.flatMap(({ watching }) => watching ?? []);
  const changes = Math.max(...costs.map((one) => one.changes));
  return {
    ...(watched && { watched }),
    ...(weakEvidence.length > 0 && { weakEvidence }),
    ...(costs.length > 0 && { watching: { changes, readMs: costs.reduce((sum, { readMs }) => sum + readMs, 0) } }),
  };
}

function summed(parts: readonly LoadFigures[]): LoadFigures {
  const atMs = Math.min(...parts.map((part) => part.atMs));
  return Tally.of(parts).figures(atMs, Math.max(...parts.map((part) => part.durationMs)));
}

function mergedStep(parts: readonly MeasuredStep[]): MeasuredStep {
  return {
    ...summed(parts),
    kind: parts[0]?.kind ?? "rate",
    keepsUp: parts.every(({ keepsUp }) => keepsUp),
    lateMicros: Math.max(...parts.map(({ lateMicros }) => lateMicros)),
  };
}

/**
 * Keeps one entry per fault, from the shard with the slowest recovery. All shards inject the same fault at about the
 * same time.
 */
function slowestOf(all: readonly Disruption[]): Disruption[] {
  const tookMs = ({ recovery, recoveryMs }: Disruption): number =>
    recoveryMs ?? (recovery === "unknown" ? -1 : Number.MAX_VALUE);
  const kept: Disruption[] = [];
  for (const one of all.toSorted((a, b) => tookMs(b) - tookMs(a))) {
    if (!kept.some(({ label, atMs, untilMs }) => label === one.label && atMs <= one.untilMs && one.atMs <= untilMs))
      kept.push(one);
  }
  return kept.sort((one, other) => one.atMs - other.atMs);
}
