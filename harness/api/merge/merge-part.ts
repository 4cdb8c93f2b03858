/** Merges what the shards of `run`, `explore`, or `fuzz` have found about one part of the target. */

import { join } from "node:path";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import { droppedRoutes } from "../../model/run/route-deal.ts";
import { shardText } from "../../model/run/shard.ts";
import { excerptsOf } from "../../operations/report/failures/make-excerpt.ts";
import type { Excerpt } from "../../report/failures/excerpt.ts";
import type { MergedShards } from "../../report/parts/shard-report.ts";
import type { Report } from "../../report/report.ts";
import { withKnown } from "../failures/known-reports.ts";
import { withPlaces } from "../reports/page.ts";
import { reportOf } from "../reports/run-report.ts";
import { shownPath } from "../reports/shown-path.ts";
import { concluded, type FinishedRun } from "../run/finished-run.ts";
import { loadScenarios, withJourney } from "../scenarios.ts";
import type { ShardPlan } from "../shards/shard-plan.ts";
import { bestStarts, type CountedScenario, countedScenarios, idOf, withoutLabels } from "./counted-starts.ts";
import type { FoundShards } from "./find-shards.ts";
import { joined } from "./joined-judgement.ts";
import { type JudgedStart, judgedStart } from "./judged-start.ts";
import { notesOf, withScenarios, withViolationsOfShards } from "./merged-report.ts";
import { droppedReasons, missingIndexes, missingReasons, shardsNotes } from "./shard-texts.ts";

interface MergedRun extends FinishedRun {
  readonly excerpts: readonly Excerpt[];
}

type Part = ShardPlan["parts"][number];

export async function mergePart(
  found: FoundShards,
  part: Part,
  plan: ShardPlan,
  { directory, progress }: { readonly directory: string; readonly progress: Progress },
): Promise<MergedRun> {
  const starts: JudgedStart[] = [];
  for (const one of found) {
    const isIdle = part.division?.[one.mark.shard.index - 1]?.length === 0;
    const computing = (text: string, share: number): void =>
      progress.computing?.(`folder ${starts.length + 1} of ${found.length}, ${text}`, share);
    starts.push(await judgedStart(one, part.folder, isIdle, { computing }));
  }
  const { shard, settings, startedAt } = found[0].mark;
  const shards = shardsOf(starts, shard.count);
  const scenarios = countedScenarios(starts, plan.failOnLimits);
  const judgement = judgementOf(starts, scenarios, shard.count);
  const labelled = withViolationsOfShards(reportOf(judgement, plan.known), scenarios, directory);
  // Drop the `--resume` command from the merged report, because it would continue only one shard.
  const { resume: _, ...plain } = withScenarios(
    withoutLabels(labelled, starts),
    await unrunScenarios(part, shards, scenarios),
  );
  const notes = [...new Set([...shardsNotes(shards), ...notesOf(bestStarts(starts)), ...plain.notes])];
  const facts = judgement.history.run === null && { target: settings["target"] ?? "unknown", startedAt };
  const report = withKnownOfShards({ ...plain, ...facts, notes, shards }, starts, plan);
  const excerpts = await excerptsFrom(judgement, labelled, scenarios);
  return { ...concluded(report, plan.failOnLimits), judgement, directory, excerpts };
}

function shardsOf(starts: readonly JudgedStart[], count: number): MergedShards {
  const complete = starts.flatMap(({ isComplete, shard }) => (isComplete ? shard.index : []));
  return {
    count,
    incomplete: [...missingIndexes(count, complete)],
    starts: starts.map(({ shard: { index, id }, directory, judgement, saved, isComplete, hasLostFailure }) => ({
      index,
      id,
      folder: shownPath(directory),
      verdict: hasLostFailure ? "fail" : saved?.verdict === "skip" ? "skip" : (judgement?.result ?? "inconclusive"),
      isComplete,
      durationMs: judgement?.history.durationMs ?? 0,
    })),
  };
}

function judgementOf(starts: readonly JudgedStart[], scenarios: readonly CountedScenario[], count: number): Judgement {
  const best = bestStarts(starts);
  const indexes = best.map(({ shard }) => shard.index);
  const lost = starts.filter(({ hasLostFailure }) => hasLostFailure);
  const hasSince = best.some(({ judgement }) => judgement?.history.selections);
  const reasons = [
    ...missingReasons(count, missingIndexes(count, indexes)),
    ...droppedReasons(droppedBy(starts), hasSince),
    ...best.flatMap(({ shard, reasons }) => reasons.map((reason) => `shard ${shardText(shard)}: ${reason}`)),
    ...lost.map(({ shard, directory }) => {
      const report = shownPath(join(directory, "report.json"));
      return `shard ${shardText(shard)} failed, as ${report} shows, but its history no longer has the evidence`;
    }),
  ];
  // Failed starts come first, because `again` uses the sizes of the first history.
  const failed = starts.filter(({ judgement }) => judgement?.result === "fail");
  const histories = [...new Set([...failed, ...best])].flatMap(({ judgement }) => judgement?.history ?? []);
  const hasFailed = failed.length + lost.length > 0;
  const proofs = best.flatMap(({ judgement }) => judgement ?? []);
  const verdicts = scenarios.map(({ verdict }) => verdict);
  return joined({ histories, scenarios: verdicts, reasons, hasFailed, proofs });
}

/** The routes that no shard has taken. Empty while a shard is missing or incomplete, which is a reason by itself. */
function droppedBy(starts: readonly JudgedStart[]): readonly string[] {
  const complete = bestStarts(starts).filter(({ isComplete }) => isComplete);
  if (complete.length !== starts[0]?.shard.count) return [];
  return droppedRoutes(complete.flatMap(({ judgement }) => judgement?.history.deals ?? []));
}

/** The scenarios that a missing or killed shard has not reached. */
async function unrunScenarios(
  { division }: Part,
  { count, incomplete }: MergedShards,
  scenarios: readonly CountedScenario[],
): Promise<Report["scenarios"]> {
  const all = incomplete.length === 0 ? [] : withJourney(await loadScenarios());
  return incomplete.flatMap((index) => {
    const reached = scenarios.filter(({ start }) => start.shard.index === index).map((one) => idOf(one).split("@")[0]);
    const reasons = [`shard ${shardText({ index, count })} did not run it`];
    return all
      .filter(({ id }) => !reached.includes(id) && division?.[index - 1]?.some(({ scenario }) => scenario === id))
      .map(({ id, title, requirement }) => ({ id, title, requirement, reasons }))
      .map((one) => ({ ...one, verdict: "inconclusive" as const, attempts: 0, failed: [] }));
  });
}

/**
 * Applies `--known` to the merged report. A lost shard is never accepted as known, even if the earlier report had one
 * too.
 */
function withKnownOfShards(found: Report, starts: readonly JudgedStart[], plan: ShardPlan): Report {
  const report = withKnown(found, plan.known);
  const { known, shards } = report;
  if (known === undefined) return report;
  if (starts.some(({ hasLostFailure }) => hasLostFailure)) return { ...report, known: { ...known, result: "fail" } };
  const proved = starts.flatMap(({ judgement }) => (judgement?.result === "fail" ? judgement.scenarios : []));
  const isProved = known.new.some(({ scenario }) =>
    proved.some(({ history, result }) => result === "fail" && history.scenario.id === scenario),
  );
  const hasGap = shards?.incomplete.length !== 0 || droppedBy(starts).length > 0;
  const isOpen = known.result === "fail" ? !isProved : hasGap;
  return isOpen ? { ...report, known: { ...known, result: "inconclusive" } } : report;
}

async function excerptsFrom(judgement: Judgement, report: Report, scenarios: readonly CountedScenario[]) {
  const violations = report.invariants.flatMap((invariant) => invariant.violations);
  const excerpts: Excerpt[] = [];
  for (const excerpt of excerptsOf(judgement, report)) {
    const scenario = violations.find(({ id }) => id === excerpt.violation)?.scenario;
    const directory = scenarios.find((one) => idOf(one) === scenario)?.start.directory ?? "";
    excerpts.push(...(await withPlaces([excerpt], join(directory, "history.ndjson"))));
  }
  return excerpts;
}
