/** What `idemproof merge` and `merge()` do with the shards of `load`. */

import { Failure } from "../../core/fail.ts";
import { grouped } from "../../core/grouped.ts";
import { changeLimitOf, isChangeLimit } from "../../load/baseline/change-limit.ts";
import { withComparison } from "../../load/baseline/comparison.ts";
import { conclude } from "../../load/conclusion.ts";
import { Tally } from "../../load/figures/tally.ts";
import { combinedViolations } from "../../load/judging/findings.ts";
import { machineFacts } from "../../load/machine-facts.ts";
import { mergedLoad } from "../../load/merged-load.ts";
import { LOAD_FORMAT, type LoadReport } from "../../load/report/load-report.ts";
import { type ShardMark, shardText } from "../../model/run/shard.ts";
import { readBaseline } from "../load/baseline-file.ts";
import { DEFAULTS } from "../load/load-choices.ts";
import { saveLoad } from "../load/load-files.ts";
import { version } from "../package.ts";
import { shownPath } from "../reports/shown-path.ts";
import type { FoundShards } from "./find-shards.ts";
import { type LoadStart, loadStart } from "./load-start.ts";
import { claimOutput, type MergeChoices } from "./output.ts";
import { missingIndexes, missingReasons } from "./shard-texts.ts";

/** `onConcluded` is called before the reports are saved. */
export async function mergeLoads(
  shards: FoundShards,
  choices: MergeChoices,
  onConcluded?: (report: LoadReport, directory: string) => void,
): Promise<LoadReport> {
  if (choices.known !== undefined || choices.failOnLimits) {
    const flag = choices.known === undefined ? "--fail-on-limits" : "--known";
    throw new Failure("usage", `found ${flag} for the shards of a load, which has no such option. Remove it`);
  }
  await using output = await claimOutput(choices.reportDir);
  const starts: LoadStart[] = [];
  for (const shard of shards) starts.push(await loadStart(shard, output.path));
  const own = starts.find((start) => start.report !== null)?.report;
  const baseline = choices.baseline === undefined ? own?.baseline : await readBaseline(choices.baseline, output.path);
  const limits = (own?.thresholds ?? [])
    .filter(({ text }) => isChangeLimit(text))
    .map(({ text }) => changeLimitOf(text));
  const report = withComparison(merged(starts, shards[0].mark), baseline, limits);
  onConcluded?.(report, output.path);
  await saveLoad(report, output.path);
  return report;
}

/**
 * Merges the reports of all shards. If a shard ran several times, its measurements come from one run, and its
 * violations from all.
 */
function merged(starts: readonly LoadStart[], mark: ShardMark): LoadReport {
  const { count } = mark.shard;
  const byShard = [...grouped(starts, (start) => start.mark.shard.index)];
  // Uses each shard's first completed run, because a rerun did not send at the same time as the other shards.
  const best = byShard.map(([, same]) => same.find(({ report }) => report?.ending === "done") ?? same[0]);
  const gaps = [
    ...missingReasons(
      count,
      missingIndexes(
        count,
        byShard.map(([index]) => index),
      ),
    ),
    ...best.filter(({ report }) => report === null).map((start) => `${named(start)} ended without a load.json`),
  ];
  const harm = {
    violations: combinedViolations(starts.flatMap(({ violations }) => violations)),
    duplicated: starts.reduce((sum, { duplicated }) => sum + duplicated, 0),
  };
  const reruns = starts.filter((start) => !best.includes(start));
  const notes = reruns.map(
    (start) => `${named(start)} is a rerun of that shard: its violations count, but its latencies and rates do not`,
  );
  const [first = withoutFigures(mark), ...others] = best.flatMap(({ report }) => report ?? []);
  const withHarm = (report: LoadReport, { violations, duplicated }: typeof harm): LoadReport => ({
    ...report,
    violations,
    judged: { ...report.judged, duplicated },
    notes: [...report.notes, ...notes],
  });
  const harmless = others.map((report) => withHarm(report, { violations: [], duplicated: 0 }));
  const whole = mergedLoad([withHarm(first, harm), ...harmless], gaps);
  return first.shard === undefined ? { ...whole, shards: [] } : whole;
}

function named({ mark, directory }: LoadStart): string {
  return `shard ${shardText(mark.shard)} in ${shownPath(directory)}`;
}

/** An empty report, for a load whose shards were all killed. */
function withoutFigures({ settings, startedAt }: ShardMark): LoadReport {
  const { mix, timeoutMs, latenessMs } = DEFAULTS;
  return conclude(
    {
      format: LOAD_FORMAT,
      target: settings["target"] ?? "unknown",
      seed: Number(settings["--seed"] ?? 0),
      version,
      startedAt,
      operation: "unknown",
      contract: "unknown",
      command: "",
      machine: machineFacts(),
      ending: "done",
      endingMessage: null,
      stillDown: null,
      generatorFailure: null,
      notes: [],
      steps: [],
      timeline: [],
      disruptions: [],
      violations: [],
      load: { mode: "rate", connections: null, pace: "constant", timeoutMs, mix, lateMicrosMax: latenessMs * 1000 },
      total: new Tally(2).figures(0, 0),
      judged: { operations: 0, duplicated: 0, hasGroundTruth: false, gaps: [] },
    },
    [],
  );
}
