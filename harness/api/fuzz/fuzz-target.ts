/** What `idemproof fuzz` and `fuzz()` do: search each part of a target, and save the reports. */

import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { type ShardStart, shardText } from "../../model/run/shard.ts";
import { ReportDirectory } from "../../recording/report-directory.ts";
import { reportOf } from "../../report/make-report.ts";
import { type EngineChoices, engineOptionsOf } from "../engine-options.ts";
import { type FinishedRun, finish, type Observer } from "../finished-run.ts";
import { checkHosts } from "../hosts.ts";
import { withoutGroups } from "../part-scenarios.ts";
import { withRepeatCalls } from "../repeat-calls.ts";
import { sizeOf } from "../run-size.ts";
import { beginShard, type ShardChoices, withSharedSeed } from "../shards/begin-shard.ts";
import { filesOf } from "../shards/shard-plan.ts";
import type { TargetPart, TargetParts } from "../target-parts.ts";
import { warnOfUnfaultedWork } from "../work-warning.ts";
import { fuzzRun } from "./fuzz-run.ts";

/** Each batch reads the effects of all earlier ones, so a search slows down. */
const BUDGET_MS_MAX = 3_600_000;

export interface FuzzChoices extends EngineChoices, ShardChoices {
  readonly budgetMs?: number | undefined;
  readonly reportDir: string;
}

/** The parts share a given budget. After an abort, the remaining parts are missing. */
export async function fuzzTarget(
  all: TargetParts,
  given: FuzzChoices,
  observer: Observer,
): Promise<readonly FinishedRun[]> {
  const parts = withoutGroups(all, "fuzz");
  warnOfUnfaultedWork(parts[0].target, "fuzz");
  const choices = withSharedSeed(given);
  if ((choices.budgetMs ?? 0) > BUDGET_MS_MAX) {
    throw new Failure("usage", "--budget: expected at most 1h. To search for longer, run `fuzz` several times");
  }
  for (const { target } of parts) checkHosts(target.file, choices.allowHost ?? []);
  await using _ = await ReportDirectory.claim(resolve(choices.reportDir));
  const { budgetMs, concurrency, timeoutMs } = choices;
  const shard = await beginShard(resolve(choices.reportDir), choices, {
    command: "fuzz",
    target: parts[0].target,
    settings: { "--budget": budgetMs && `${budgetMs / 1000}s`, "--concurrency": concurrency, "--timeout": timeoutMs },
    files: filesOf(parts),
    plan: { parts: parts.map(({ folder = "" }) => ({ folder })) },
  });
  const finished: FinishedRun[] = [];
  for (const part of parts) {
    finished.push(await fuzzPart(part, { ...choices, shard, budgetMs: budgetMs && budgetMs / parts.length }, observer));
    if (observer.signal.aborted) break;
  }
  return finished;
}

async function fuzzPart(
  part: TargetPart,
  choices: FuzzChoices & { readonly shard: ShardStart | undefined },
  observer: Observer,
): Promise<FinishedRun> {
  const { signal, progress } = observer;
  const directory = resolve(choices.reportDir, part.folder ?? "");
  await using _ = part.folder === undefined ? null : await ReportDirectory.claim(directory);
  const size = sizeOf(choices, false);
  const options = engineOptionsOf(part, choices, { size, directory, signal, progress });
  const judgement = await fuzzRun(part.target, { ...options, shard: choices.shard }, choices.budgetMs);
  const found = reportOf(judgement);
  const budget = choices.budgetMs === undefined ? "" : `, budgetMs: ${Math.ceil(choices.budgetMs)}`;
  const shard = choices.shard === undefined ? "" : `, shard: "${shardText(choices.shard)}"`;
  const call = `await fuzz(target, { seed: ${size.seed}${budget}${shard} })`;
  const report = part.source === null ? withRepeatCalls(found, () => call) : found;
  return await finish({ report, judgement, directory, result: report.verdict }, observer);
}
