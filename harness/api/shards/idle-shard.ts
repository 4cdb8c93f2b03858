/** Handles a shard that has nothing to run. Its verdict is `skip`, and its exit code is 0. */

import { historyOf } from "../../history/history-builder.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { ShardStart } from "../../model/run/shard.ts";
import type { Target } from "../../model/target/target.ts";
import { invariants } from "../../operations/judge/invariants/list.ts";
import { judge } from "../../operations/judge/judge.ts";
import { isJourneyRun } from "../../report/parts/report-parts.ts";
import { isIdleShard } from "../../report/parts/shard-report.ts";
import { version } from "../package.ts";
import { reportOf } from "../reports/run-report.ts";
import { type FinishedRun, finish, type PartObserver } from "../run/finished-run.ts";

export interface Idle {
  readonly target: Target;
  readonly shard: ShardStart | undefined;
  readonly seed: number;
  readonly directory: string;
}

/** Finishes a run that has no tasks: writes empty reports, and starts no server. */
export function finishIdle(
  { target, shard, seed, directory }: Idle,
  observer: PartObserver,
  judgement: Judgement = { ...judge(historyOf([]), invariants), result: "skip", reasons: [] },
): Promise<FinishedRun> {
  const facts = { target: target.file.name, contract: target.contract.id, startedAt: new Date().toISOString() };
  const report = { ...reportOf(judgement), ...facts, seed, version, ...(shard && { shard }) };
  return finish({ report, judgement, directory, result: "pass" }, observer);
}

/**
 * Gives a shard the verdict `skip` if all its scenarios were skipped. Only `merge` can then tell whether the run
 * checked anything.
 */
export function asShard(finished: FinishedRun): FinishedRun {
  const { history, scenarios } = finished.judgement;
  // A journey shard keeps its verdict, because no other shard tests its routes.
  if (isJourneyRun(finished.report)) return finished;
  const isSkipped = history.ending === "done" && scenarios.every(({ result }) => result === "skip");
  const { known: _, ...found } = finished.report;
  const report = { ...found, verdict: "skip" as const, reasons: [] };
  return isSkipped && isIdleShard(report) ? { ...finished, report, result: "pass" } : finished;
}
