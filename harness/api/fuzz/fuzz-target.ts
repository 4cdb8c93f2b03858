/** What `idemproof fuzz` and `fuzz()` do: search each part of a target, and save the reports. */

import { resolve } from "node:path";
import { Failure } from "../../core/fail.ts";
import { ReportDirectory } from "../../history/report-directory.ts";
import { type ShardStart, shardText } from "../../model/run/shard.ts";
import { hasTrials } from "../../model/target/related.ts";
import { unusedKnownNotes } from "../failures/known-reports.ts";
import { withRepeatCalls } from "../failures/repeat-calls.ts";
import { reportOf } from "../reports/run-report.ts";
import { type EngineChoices, engineOptionsOf } from "../run/engine-options.ts";
import { type FinishedRun, finish, type PartObserver } from "../run/finished-run.ts";
import { type Observer, runParts } from "../run/run-parts.ts";
import { sizeOf } from "../run/run-size.ts";
import type { WholeRun } from "../run/whole-run.ts";
import { beginShard, type ShardChoices, withSharedSeed } from "../shards/begin-shard.ts";
import { filesOf, listSetting } from "../shards/shard-plan.ts";
import { checkHosts } from "../target/hosts.ts";
import { withoutGroups } from "../target/part-scenarios.ts";
import { partsWithRoutes, routeTexts, textsForJourneys } from "../target/route-selection.ts";
import type { TargetPart, TargetParts } from "../target/target-parts.ts";
import { fuzzRun } from "./fuzz-run.ts";

/** Limits the budget because a search slows down: each batch reads the effects of all earlier ones. */
const BUDGET_MS_MAX = 3_600_000;

/**
 * Groups get a smaller share of the budget. They always run their first trials, while the other parts need a minimum of
 * sequences to pass.
 */
const GROUPS_WEIGHT = 0.25;

export interface FuzzChoices extends EngineChoices, ShardChoices {
  readonly budgetMs?: number | undefined;
  readonly route?: string | readonly string[] | undefined;
  readonly reportDir: string;
}

/** Fuzzes each part of the target. If `budgetMs` is set, it is divided between the parts. */
export async function fuzzTarget(whole: TargetParts, given: FuzzChoices, observer: Observer): Promise<WholeRun> {
  const texts = routeTexts(given.route);
  const all = partsWithRoutes(whole, texts);
  const [first, ...others] = given.shard === undefined ? all : withoutGroups(all, "fuzz --shard");
  // The first part writes to the top of the report folder, so that no report of an earlier run stays there.
  const { folder: _folder, ...leading } = first;
  const parts: TargetParts = [leading, ...others];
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
    settings: {
      "--budget": budgetMs && `${budgetMs / 1000}s`,
      "--concurrency": concurrency,
      "--timeout": timeoutMs,
      ...(texts && { "--route": listSetting(texts) }),
    },
    files: filesOf(parts),
    plan: { parts: parts.map(({ folder = "" }) => ({ folder })) },
  });
  // All parts use the same seed, because the report shows only one.
  const shared = {
    ...choices,
    shard,
    journeyRoutes: texts && textsForJourneys(whole, texts),
    seed: sizeOf(choices).seed,
  };
  const weightOf = ({ target }: TargetPart): number => (target.isRelated ? GROUPS_WEIGHT : 1);
  const total = parts.reduce((sum, part) => sum + weightOf(part), 0);
  const run = (part: TargetPart, ofPart: PartObserver): Promise<FinishedRun> =>
    fuzzPart(part, { ...shared, budgetMs: budgetMs && (budgetMs * weightOf(part)) / total }, ofPart);
  return await runParts({ parts, directory: resolve(choices.reportDir), run }, observer);
}

async function fuzzPart(
  part: TargetPart,
  choices: FuzzChoices & {
    readonly shard: ShardStart | undefined;
    readonly journeyRoutes: readonly string[] | undefined;
  },
  observer: PartObserver,
): Promise<FinishedRun> {
  const { signal, progress } = observer;
  const directory = resolve(choices.reportDir, part.folder ?? "");
  await using _ = part.folder === undefined ? null : await ReportDirectory.claim(directory);
  const size = sizeOf(choices, false);
  const options = engineOptionsOf(part, choices, { size, directory, signal, progress });
  const isNarrowed = choices.route !== undefined && !hasTrials(part.target);
  const notes = isNarrowed
    ? [`--route left out all operations but ${Object.keys(part.target.file.operations).join(", ")}`]
    : [];
  const judgement = await fuzzRun(
    part.target,
    { ...options, notes: [...notes, ...unusedKnownNotes(part.target, "fuzz")], shard: choices.shard },
    choices.budgetMs,
    choices.journeyRoutes,
  );
  const found = reportOf(judgement);
  const budget = choices.budgetMs === undefined ? "" : `, budgetMs: ${Math.ceil(choices.budgetMs)}`;
  const shard = choices.shard === undefined ? "" : `, shard: "${shardText(choices.shard)}"`;
  const call = `await fuzz(target, { seed: ${size.seed}${budget}${shard} })`;
  const report = part.source === null ? withRepeatCalls(found, () => call) : found;
  return await finish({ report, judgement, directory, result: report.verdict }, observer);
}
