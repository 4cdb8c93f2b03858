/** Starts the target of a load, and checks with plain requests that it works. */

import { devNull } from "node:os";
import { Failure } from "../core/fail.ts";
import { Journal } from "../history/journal.ts";
import type { RunFacts } from "../model/run/event.ts";
import type { Progress } from "../model/run/progress.ts";
import { newRunId } from "../model/run/run-id.ts";
import type { ShardStart } from "../model/run/shard.ts";
import type { Target } from "../model/target/target.ts";
import { calibrate } from "../operations/run/calibration/calibrate.ts";
import { checkPlainRequest } from "../operations/run/calibration/readiness.ts";
import { runFactsOf } from "../operations/run/run-facts.ts";
import { type CheckUndisturbed, withSecondTry } from "../operations/run/second-try/second-try.ts";
import { AttemptBuilder } from "../operations/run/sending/attempt-builder.ts";
import { openStage, type Stage } from "../operations/run/stage.ts";
import type { Backends } from "../service/backend.ts";
import type { RunningTarget } from "../service/running-target.ts";
import { type Aim, aimsOf } from "./aimed-faults.ts";
import { calmEnvironment, untilStarted } from "./calm-environment.ts";
import type { Deadline } from "./deadline.ts";
import { FAULT_IDS, type FaultId, isAimed, isOfRedis, usesToxiproxy, waysOf } from "./fault-list.ts";
import { checkAccepted } from "./follow-up-notes.ts";
import { type FoundEffects, foundEffects } from "./found-effects.ts";
import { narrowed, type Queries, startsWithAny } from "./judging/narrowed-query.ts";
import type { LoadPlan } from "./load-plan.ts";
import type { MetricsServer } from "./metrics/metrics-server.ts";
import { checkListWithShards } from "./remote/listed-effects.ts";
import { FollowUpSender } from "./traffic/follow-up-sender.ts";
import { hasFollowUps, isInMix, type OperationMix, operationMixOf } from "./traffic/operation-mix.ts";
import { SampleFollower } from "./traffic/sample-follower.ts";
import { type WatchSettings, watchSettingsOf } from "./watching/watch-settings.ts";

/** The timeout of requests before and after the load. */
export const PLAIN_TIMEOUT_MS = 10_000;

export interface LoadOptions {
  readonly plan: LoadPlan;
  readonly backends: Partial<Backends>;
  readonly directory: string;
  readonly version: string;
  readonly command: string;
  readonly shard: ShardStart | undefined;
  readonly signal: AbortSignal;
  readonly deadline: Deadline;
  readonly progress: Progress;
  readonly metrics?: MetricsServer | undefined;
}

export interface ReadyTarget extends AsyncDisposable {
  readonly measured: OperationMix;
  /** A question about a table that may hold the effects, if the load watches no tables. */
  readonly question: FoundEffects["question"];
  /** The stage's URLs list the replicas first, then the baseline servers. */
  readonly stage: Stage;
  readonly facts: RunFacts;
  readonly replicas: number;
  readonly faults: readonly FaultId[];
  readonly aims: readonly Aim[];
  /** Sends follow-up messages, and knows which of them the target accepts. */
  readonly followUps: FollowUpSender;
  /** When the clock of `stage` began, in milliseconds since 1970. */
  readonly origin: number;
  /** Null if the load watches neither tables nor calls. */
  readonly watch: WatchSettings | null;
}

export function readyTarget(given: OperationMix, options: LoadOptions): Promise<ReadyTarget> {
  const { faults, watches, timeoutMs } = options.plan;
  const used = { showsChanges: watches, usesLinks: faults === "all" || faults.some(usesToxiproxy) };
  const trial = { ...options, used, timeoutMs: Math.max(PLAIN_TIMEOUT_MS, timeoutMs) };
  return withSecondTry(withOnlyMix(given.target, given), trial, (check) => startTarget(given, options, check));
}

function withOnlyMix(target: Target, mix: OperationMix): Target {
  const operations = Object.fromEntries(Object.entries(target.file.operations).filter(([one]) => isInMix(mix, one)));
  return { ...target, file: { ...target.file, operations } };
}

async function startTarget(given: OperationMix, options: LoadOptions, check: CheckUndisturbed): Promise<ReadyTarget> {
  const { plan, deadline, progress } = options;
  const wanted = plan.faults === "all" ? FAULT_IDS : plan.faults;
  const { signal, markStarted } = untilStarted(options.signal);
  const needs = {
    usesLinks: wanted.some(usesToxiproxy),
    isLoad: true,
    showsChanges: plan.watches && given.target.file.tables?.watch !== false,
    startsBaseline: plan.shape.mode === "connections",
  };
  const { environment, secrets } = await calmEnvironment(given.target, { ...options, signal }, needs);
  const journal = new Journal(devNull);
  const end = async (): Promise<void> => {
    // After the deadline, the reaper process continues to stop the servers.
    await deadline.within("shutdown", environment[Symbol.asyncDispose]());
    await journal[Symbol.asyncDispose]();
  };
  try {
    const running = (await environment.target.lateLinks?.open()) ?? environment.target;
    if (plan.faults !== "all")
      possibleFaults(
        plan.faults.filter((id) => !isAimed(id)),
        running,
        [],
      );
    const began = performance.now();
    const stage = await narrowedStage({
      name: wanted.length > 0 ? "faulty-1" : "calm",
      runId: newRunId(),
      target: given.target,
      running,
      journal,
      secrets,
      now: () => Math.round((performance.now() - began) * 1000),
      signal,
      timeoutMs: Math.max(PLAIN_TIMEOUT_MS, plan.timeoutMs),
    });
    progress.step("checking that the service works");
    const followUps = new FollowUpSender(stage.sessions);
    if (given.operations.some((one) => hasFollowUps(given, one)))
      stage.sessions.follower = new SampleFollower(stage, given, followUps);
    const checked = await checkedTarget(given, stage, options, check);
    checkAccepted(given, followUps);
    followUps.stopLearning();
    const aims = aimsOf(checked.stage, checked.watch).filter(({ id }) => wanted.includes(id));
    const faults = possibleFaults(plan.faults, running, aims);
    markStarted();
    const origin = performance.timeOrigin + began;
    return { ...checked, faults, aims, followUps, replicas: running.urls.length, origin, [Symbol.asyncDispose]: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/**
 * Opens a stage that reads only this run's effects, and no key records, because the database may be full of rows from
 * earlier loads.
 */
async function narrowedStage(parts: Parameters<typeof openStage>[0]): Promise<Stage> {
  const { records: _, ...file } = parts.target.file;
  const withQueries = (queries: Queries): Stage =>
    openStage({ ...parts, target: { ...parts.target, file: { ...file, ...queries } } });
  // Cannot filter by marker if there is a setup, because a setup value may identify the rows instead.
  if (Object.values(file.operations).some(({ setup }) => setup !== undefined)) return withQueries(file);
  const stage = withQueries(narrowed(file, startsWithAny([parts.runId])));
  return (await stage.groundTruth.read()).failure === null ? stage : withQueries(file);
}

async function checkedTarget(
  asked: OperationMix,
  opened: Stage,
  { plan, version, command, backends }: LoadOptions,
  check: CheckUndisturbed,
): Promise<Pick<ReadyTarget, "measured" | "stage" | "facts" | "watch" | "question">> {
  const alone = { ...opened, target: withOnlyMix(opened.target, asked) };
  await using found = await calibrate([alone], plan.watches ? { isShared: plan.shard.count > 1, backends } : undefined);
  await check(found.stages[0]);
  checkListWithShards(found.stages[0], plan.shard.count);
  const [{ target: learned, groundTruth }] = found.stages;
  // With `--url`, calibration has added the marker field and the list of effects, so build the mix again.
  const given = learned.remote?.isDirect ? operationMixOf([learned], undefined) : asked;
  const [{ caller }, { file }] = [given, given.target];
  const calibration = (await alone.state.tables?.handOver()) ?? null;
  const { contract, keylessContracts } = learned;
  const notes = [...found.notes];
  const baseline = plan.shape.mode === "connections" ? given.baseline : null;
  const { effects, question }: FoundEffects =
    calibration !== null ? {} : await foundEffects(given, { ...opened, target: { ...given.target, contract } });
  if (effects !== undefined)
    notes.push(`the target file names no \`effects\`, so the load checked only: ${effects.sql}`);
  const target = {
    ...given.target,
    contract,
    ...(keylessContracts && { keylessContracts }),
    file: { ...file, ...(effects && { effects }) },
  };
  const measured = { ...given, baseline, target };
  const { urls, baselineUrls } = opened.running;
  const stage = {
    ...opened,
    target: measured.target,
    groundTruth,
    running: { ...opened.running, urls: [...urls, ...baselineUrls] },
  };
  // Removes the target file's `rules`, because they are checked once for the whole load, and not per window.
  const { rules: _, ...all } = runFactsOf(stage, {
    seed: plan.seed,
    version,
    command,
    found: { ...found, notes },
  });
  const endpoints = { ...all.endpoints };
  const endpoint = baseline === null ? undefined : endpoints[baseline];
  if (baseline !== null && endpoint !== undefined) {
    const replica = baselineUrls.length > 0 ? urls.length : 0;
    await checkPlainRequest(stage, new AttemptBuilder(stage, "baseline"), {
      operation: "plain",
      endpoint: baseline,
      caller,
      key: null,
      replica,
    });
    endpoints[baseline] = { ...endpoint, isBaseline: true };
  }
  const downstream =
    stage.running.processor !== null && given.operations.some(({ name }) => all.endpoints[name]?.isDownstream);
  const watch = plan.watches ? watchSettingsOf(alone, file, backends, calibration) : null;
  if (watch === null) opened.running.dependencies?.thread?.handOver(null);
  return {
    measured,
    stage,
    watch,
    question,
    facts: { ...all, endpoints, books: { ...all.books, records: false, downstream } },
  };
}

export function possibleFaults(
  wanted: LoadPlan["faults"],
  running: RunningTarget,
  aims: readonly Aim[],
): readonly FaultId[] {
  const possible = FAULT_IDS.filter((id) => waysOf(id, running, 0).length > 0 || aims.some((aim) => aim.id === id));
  const missing =
    wanted === "all" ? (possible.length === 0 ? FAULT_IDS : []) : wanted.filter((id) => !possible.includes(id));
  if (missing.length === 0) return wanted === "all" ? possible : wanted;
  const { client } = running.links;
  const why = missing.every(isAimed)
    ? "the samples showed no such write or call. A load must watch the tables and calls, and refuses writes only in a PostgreSQL database that it starts"
    : missing.every(isOfRedis)
      ? "it uses no ${redis} that Idemproof started"
      : typeof client === "object" && missing.some(usesToxiproxy)
        ? `Toxiproxy is not available (${"lacking" in client ? client.lacking : client.skip})`
        : "Idemproof can kill or pause only what it starts (`start`), and Toxiproxy needs an http:// URL";
  throw new Failure("usage", `this service does not allow the faults ${missing.join(", ")}: ${why}`);
}
