/** Judges the history that one run ("start") of a shard recorded for one part of the target. */

import { join } from "node:path";
import { Failure } from "../../core/fail.ts";
import { selectsNoRoute } from "../../journeys/judge/selection-reasons.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import { isKeyCheck } from "../../model/run/contract-checks.ts";
import type { Progress } from "../../model/run/progress.ts";
import { isOfJourneys } from "../../model/run/run-kind.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import type { Report } from "../../report/report.ts";
import { judgedFile } from "../judge/judged-file.ts";
import { readReport } from "../reports/report-file.ts";
import { type FoundShard, notAShard } from "./find-shards.ts";
import { reasonsOfShard } from "./joined-judgement.ts";

export interface JudgedStart {
  readonly shard: ShardStart;
  readonly directory: string;
  /** Null if the history is missing, or ends before the first scenario. */
  readonly judgement: Judgement | null;
  /** The report that the shard wrote, or null if it ended before that. */
  readonly saved: Report | null;
  readonly isComplete: boolean;
  /** True if the shard's saved report shows a failure, but judging its history again does not. */
  readonly hasLostFailure: boolean;
  /** Why this start is incomplete or inconclusive. */
  readonly reasons: readonly string[];
}

/** `isIdle`: the shard has no task in this part, so it has no history. */
export async function judgedStart(
  found: FoundShard,
  folder: string,
  isIdle: boolean,
  progress: Pick<Progress, "computing">,
): Promise<JudgedStart> {
  const { shard } = found.mark;
  const directory = join(found.directory, folder);
  const judgement = await judgementOf(join(directory, "history.ndjson"), progress);
  const saved = await readReport(join(directory, "report.json")).catch(() => null);
  if ([judgement?.history.run, saved].some((one) => one && one.shard?.id !== shard.id)) throw notAShard(directory);
  const hasLostFailure =
    saved !== null && (saved.known?.result ?? saved.verdict) === "fail" && judgement?.result !== "fail";
  const start = { shard, directory, judgement, saved, hasLostFailure };
  if (judgement === null) {
    const reason = saved === null ? "it ended before its first scenario" : "its history.ndjson is missing or damaged";
    return { ...start, isComplete: isIdle, reasons: isIdle ? [] : [reason] };
  }
  const { ending, damage, run } = judgement.history;
  if (
    isOfJourneys(run) &&
    judgement.scenarios.some(({ history }) => history.scenario.skipped !== null && !isKeyCheck(history))
  ) {
    const lacksTime = saved?.scenarios.some(({ skipKind }) => skipKind === "no-time");
    const advice = lacksTime ? ". Add shards, or raise --budget" : "";
    return { ...start, isComplete: false, reasons: [`it did not finish its routes${advice}`] };
  }
  return { ...start, isComplete: ending === "done" && damage.length === 0, reasons: reasonsOfShard(judgement) };
}

async function judgementOf(path: string, progress: Pick<Progress, "computing">): Promise<Judgement | null> {
  try {
    const judgement = await judgedFile(path, progress);
    return judgement.history.run === null && !selectsNoRoute(judgement.history) ? null : judgement;
  } catch (error) {
    // A missing or empty history is expected if the shard was killed while its target was starting.
    if (error instanceof Failure && error.code === "usage") return null;
    throw error;
  }
}
