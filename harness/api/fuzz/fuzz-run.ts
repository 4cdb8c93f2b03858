/** Runs the engine once for `fuzz`. The search generates the scenarios during the run. */

import { namesIn } from "../../core/placeholder.ts";
import { HistoryBuilder } from "../../history/history-builder.ts";
import type { Judgement } from "../../model/judging/judgement.ts";
import type { Progress } from "../../model/run/progress.ts";
import { hasLongLease } from "../../model/run/retry-policy.ts";
import type { RouteChoice } from "../../model/run/route-choice.ts";
import { shardText } from "../../model/run/shard.ts";
import type { Target } from "../../model/target/target.ts";
import { batchScenario } from "../../operations/plan/sequence-batch.ts";
import { onlyForRun } from "../../operations/run/calibration/failing-plain.ts";
import type { RunSize } from "../../operations/run/plan-context.ts";
import { planContextOf } from "../../operations/run/plan-context.ts";
import { runAll } from "../../operations/run/running-order.ts";
import type { Stage } from "../../operations/run/stage.ts";
import { WorkLesson } from "../../operations/run/work/work-lesson.ts";
import { storeNamed } from "../../service/store.ts";
import { STORES } from "../../service/stores/list.ts";
import { searchGroups } from "../explore/group-search.ts";
import { ownCommand } from "../own-command.ts";
import { run } from "../run/engine.ts";
import { FailureWatch } from "../run/failure-watch.ts";
import { withRoutesInCode } from "../run/routes-in-code.ts";
import type { RunOptions } from "../run/run-options.ts";
import { loadScenarios } from "../scenarios.ts";
import { batchRunner } from "./batch-runner.ts";
import { search } from "./search.ts";

const BUDGET_MS = 120_000;
/** The minimum search time without `--budget`, even if the target starts slowly. */
const SEARCH_MS_MIN = 90_000;

/**
 * `budgetMs` includes the target's startup time. `routes` holds the values of `--route`, which select routes of a
 * journey.
 */
export function fuzzRun(
  target: Target,
  options: RunOptions,
  budgetMs?: number,
  routes?: readonly string[],
): Promise<Judgement> {
  const end = performance.now() + (budgetMs ?? BUDGET_MS);
  const recorded = new HistoryBuilder();
  // This placeholder scenario tells the engine what to start. The store proxy can drop a response too, so most targets
  // need no Toxiproxy.
  const needs = { ...batchScenario("fuzz", { purpose: "search", sequences: [] }), usesLinks: !usesStore(target) };
  const flag = budgetMs === undefined ? "" : ` --budget ${Math.ceil(budgetMs / 1000)}s`;
  const { shard = { index: 1, count: 1 } } = options;
  // Each shard has its own sequences, so the command that repeats them must name it.
  const shardFlag = options.shard === undefined ? "" : ` --shard ${shardText(shard)}`;
  const command = ownCommand("fuzz") + options.command.slice(ownCommand().length) + flag + shardFlag;
  if (target.file.journeys) {
    const leastMs = budgetMs === undefined ? SEARCH_MS_MIN : 0;
    return fuzzJourneys(
      target,
      { routes, fuzz: { seed: options.size.seed, endsAt: end, leastMs } },
      { ...options, command },
    );
  }
  if (target.isRelated)
    return searchGroups(
      target,
      { do: "fuzz", ms: budgetMs ?? BUDGET_MS, seed: options.size.seed },
      { ...options, command },
    );
  return run(target, [needs], {
    ...options,
    command,
    onEvent: (event) => recorded.add(event),
    play: async ([first], _, size, progress) => {
      const stage = { ...first, running: (await first.running.lateLinks?.open()) ?? first.running };
      const scenariosUntil = budgetMs === undefined ? undefined : (performance.now() + end) / 2;
      const { endpoints } = planContextOf(stage.target, stage.running, size, needs);
      const failing = endpoints.flatMap(({ name, compensation }) => (compensation?.isPlain ? name : []));
      if (failing.length > 0) throw onlyForRun(target, failing);
      if (shard.index === 1 && endpoints.some(({ compensation }) => compensation))
        await failRefunds(stage, { ...size, scenariosUntil }, progress);
      if (shard.index === 1) await failJobs(stage, { ...size, scenariosUntil }, progress);
      stage.background.fit(hasLongLease(target.contract), stage.timeoutMs);
      await search({
        context: planContextOf(stage.target, stage.running, size, needs),
        runBatch: batchRunner(stage, size, recorded, shard),
        shard,
        until: budgetMs === undefined ? Math.max(end, performance.now() + SEARCH_MS_MIN) : end,
        progress,
      });
    },
  });
}

async function fuzzJourneys(target: Target, choice: RouteChoice, options: RunOptions): Promise<Judgement> {
  const watch = new FailureWatch({ bail: false, failOnLimits: false, known: undefined }, options.progress);
  return run(await withRoutesInCode(target, false), choice, { ...options, onEvent: watch.onEvent, watch });
}

/** Runs the scenarios with a request that fails by design, because generated sequences never contain that request. */
async function failRefunds(stage: Stage, size: RunSize, progress: Progress): Promise<void> {
  const scenarios = (await loadScenarios()).filter(({ sendsFailures }) => sendsFailures);
  await runAll([stage], scenarios, { ...size, takesTurns: true }, progress);
}

const OF_CALLS = ["late-calls-fail", "provider-throttles"];

/**
 * Runs the scenarios for faults in jobs. They are separate because jobs run one at a time. They get half of a given
 * budget.
 */
async function failJobs(stage: Stage, size: RunSize, progress: Progress): Promise<void> {
  if (!(await WorkLesson.begin([stage])).isExpected) return;
  const scenarios = (await loadScenarios()).filter(({ id, usesWork }) => usesWork || OF_CALLS.includes(id));
  await runAll([stage], scenarios, { ...size, takesTurns: true }, progress);
}

function usesStore({ file: { start } }: Target): boolean {
  const names = namesIn(JSON.stringify(start ?? {}));
  return names.some((name) => storeNamed(STORES, name.split(".")[0] ?? name) !== undefined);
}
