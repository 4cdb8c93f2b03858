/**
 * Calibration sends the first requests of a run or a load to learn how the target behaves. Each phase builds on the
 * earlier ones. The phases learn:
 *
 * 1. the format of the key, and the settings that the flags of `--url` leave out,
 * 2. how the ground truth shows a `setup`,
 * 3. whether plain requests work, and what they add,
 * 4. the calls to dependencies,
 * 5. the writes to tables,
 * 6. the speed,
 * 7. the statements,
 * 8. how a service without keys, or without a contract, refuses a repeat,
 * 9. how a request that fails by design is refunded.
 *
 * Phases never overlap, so no other phase disturbs a sample. The other environments may start during the first five
 * phases. The speed is measured after that, because their start slows the target and would make the run smaller.
 */

import { Failure } from "../../../core/fail.ts";
import { settleAll } from "../../../core/settle-all.ts";
import type { Sizing, Speed } from "../../../model/run/load.ts";
import type { Scenario } from "../../../model/run/scenario.ts";
import { patternsText } from "../../../model/target/contract.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Backends } from "../../../service/backend.ts";
import { greet } from "../greet.ts";
import type { RunSize } from "../plan-context.ts";
import { FailingKey } from "../remote/keyless-check.ts";
import { learnRequest } from "../remote/learn-request.ts";
import { openList } from "../remote/open-list.ts";
import { sizeWithin } from "../remote/within-cap.ts";
import type { Stages } from "../running-order.ts";
import type { RowRules } from "../sending/setup-rows.ts";
import type { Stage } from "../stage.ts";
import { watchTables } from "../tables/watch-tables.ts";
import { learnAlreadyDone } from "./already-done.ts";
import { onlyForRun } from "./failing-plain.ts";
import { type FittedLoad, type FixedLoad, fittedLoad } from "./fitted-load.ts";
import { keyFormOf } from "./key-quotes.ts";
import { learnKeylessRepeats } from "./keyless-repeats.ts";
import { keepSize, lastSizeOf } from "./last-size.ts";
import { learnCalls, learnCallsAgain } from "./learn-calls.ts";
import { learnCompensations, teachCompensations } from "./learn-compensation.ts";
import { learnSetups, UnseenEffect } from "./learn-setups.ts";
import { learnStatements, type StatementLesson } from "./learn-statements.ts";
import { teachCalls, teachSetups, teachStatements } from "./lessons.ts";
import { measureSpeed, warmUpReplicas } from "./measure-speed.ts";
import { checkPlainRequests, type Found } from "./readiness.ts";
import { hasOnlyRedisEffects } from "./redis-effects.ts";
import { learnRefusedRepeats } from "./refused-repeats.ts";
import { sizingOf } from "./sizing.ts";
import { webhookNotes } from "./webhook-notes.ts";
import { learnWithoutWrites } from "./without-writes.ts";

/** What a run will do after its calibration. */
export interface PlannedRun {
  readonly scenarios: readonly Scenario[];
  readonly size: RunSize;
  /** If set, the run adapts its size and timeout to the target's speed, but keeps these values. */
  readonly fitsExcept?: FixedLoad;
  /** Resolves to the other environments when they have started. */
  readonly later?: Promise<readonly Stage[]>;
  readonly backends?: Partial<Backends>;
}

/**
 * The calibration options for a load test. A load test needs the table writes and the dependency calls, but not the
 * speed or the statements.
 */
export interface PlannedLoad {
  /** True if other shards of the load test write to the same database. */
  readonly isShared: boolean;
  readonly backends: Partial<Backends>;
}

/**
 * The result of the calibration. Dispose of it after the last read of the ground truth, to close the change streams.
 */
export interface Calibration extends Found, AsyncDisposable {
  /** The environments, updated with the contract that the target really follows and a suitable timeout and load. */
  readonly stages: Stages;
  /** The measured speed, and the run size chosen for it. Absent if the speed was not measured. */
  readonly fit?: Fit;
  /** The statements that each operation sends to its stores. Absent if no store proxy saw them. */
  readonly statements?: StatementLesson;
  /** The operations that were seen to write nothing to the database. */
  readonly withoutWrites?: readonly string[];
  /** True if the service stores all its effects in Redis. */
  readonly isRedisDatabase?: boolean;
  /** True if each request with a key gets a server error. Nothing else was learned then. */
  readonly hasFailingKey?: true;
}

const NOTHING_FOUND: Found = { repeatsReference: true, notes: [], foreignColumns: {}, totals: {}, bestMs: {} };

type Fitted = Pick<Calibration, "stages" | "fit" | "statements" | "withoutWrites" | "isRedisDatabase">;

export interface Fit extends FittedLoad {
  readonly speed: Speed;
  readonly sizing: Sizing;
}

/**
 * Calibrates in the first environment and applies the result to all environments. Without `run`, it only checks the key
 * format and the plain requests, which is enough for a benchmark. Throws a `not-ready` failure if no later verdict
 * would be reliable.
 */
export async function calibrate([given]: readonly [Stage], run?: PlannedRun | PlannedLoad): Promise<Calibration> {
  const later = Promise.resolve(run && "later" in run ? run.later : undefined).then((started = []) => ({
    started,
    upAt: performance.now(),
  }));
  // Avoid an unhandled rejection: an earlier phase may fail before `later` is awaited.
  later.catch(() => undefined);
  await greet(given, performance.now());
  // Groups of related messages use only one environment.
  if (given.target.isRelated) return forGroups([given], run);
  const hasScenarios = run !== undefined && "scenarios" in run;
  const request = await withLearnedRequest(given, hasScenarios).catch((error: unknown) => {
    if (hasScenarios && error instanceof FailingKey) return error;
    throw error;
  });
  if (request instanceof FailingKey) return withFailingKey(withTarget(given, request.target));
  const { stage, notes: ofRequest } = request;
  const { first, rules, notes } = await withSetups(stage);
  const plain = await checkPlainRequests(first);
  const found = { ...plain, notes: [...ofRequest, ...notes, ...plain.notes, ...webhookNotes(first)] };
  const { failing = [] } = plain;
  if (failing.length > 0 && (run === undefined || "isShared" in run)) throw onlyForRun(first.target, failing);
  if (run === undefined)
    return {
      ...(await withKeylessRepeats({ ...found, stages: [first] })),
      [Symbol.asyncDispose]: async () => undefined,
    };
  const calls = await learnCalls(first);
  teachCalls([first], calls);
  const tables = await watchTables(first, run.backends, "isShared" in run ? run : undefined);
  const close = async (): Promise<void> => tables[Symbol.asyncDispose]();
  const join = async (): Promise<Stages> => {
    const { started, upAt } = await later;
    await settleAll(started.map((stage) => greet(stage, upAt)));
    const others = started.map((stage) => withTarget(stage, first.target));
    teachSetups(others, rules);
    teachCalls(others, calls);
    await tables.add(others);
    return [first, ...others];
  };
  try {
    const fitted: Fitted = "isShared" in run ? { stages: [first] as const } : await fitTo(first, run, found, join);
    const repeats = (await learnRefusedRepeats(first, { ...found, ...fitted })) ?? (await learnAlreadyDone(first));
    const stages = repeats
      ? changed(fitted.stages, ({ target }) => ({ target: { ...target, contract: repeats.contract } }))
      : fitted.stages;
    const notes = [...found.notes, ...(repeats?.notes ?? [])];
    const learned = await withKeylessRepeats(withStillProcessing({ ...found, ...fitted, stages, notes }));
    teachCalls(fitted.stages, await learnCallsAgain(first));
    const whole = "isShared" in run ? learned : await withCompensations(learned, failing);
    await settleAll(fitted.stages.map(async ({ state }) => state.tables?.drain()));
    return { ...whole, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** The first phase. It learns the key format. With `--url`, it also learns the outcome and the rows of `--effects`. */
export async function withLearnedRequest(
  given: Stage,
  hasScenarios = false,
): Promise<{ stage: Stage; notes: readonly string[] }> {
  const list = await openList(given);
  const { contract, notes } = await keyFormOf(given);
  const lesson = await learnRequest({ ...given, target: { ...given.target, contract } }, list, hasScenarios);
  return { stage: withTarget(given, lesson.target), notes: [...notes, ...lesson.notes] };
}

function withStillProcessing(found: Found & Fitted): Found & Fitted {
  const { stillProcessing } = found.statements ?? {};
  if (stillProcessing === undefined) return found;
  const stages = changed(found.stages, ({ target }) => ({
    target: { ...target, contract: { ...target.contract, stillProcessing } },
  }));
  const note = `only a duplicate in flight gets ${patternsText([stillProcessing])}. That response counts as "still processing", and not as a success. For \`load\`, name it in \`contract.inFlight.answers\``;
  return { ...found, stages, notes: [...found.notes, note] };
}

async function withCompensations(found: Found & Fitted, failing: readonly string[]): Promise<Found & Fitted> {
  const lessons = await learnCompensations(found.stages[0], failing);
  teachCompensations(found.stages, lessons);
  const failuresByDesign = [...lessons.values()].flatMap(({ refusal }) => refusal ?? []);
  if (failuresByDesign.length === 0) return found;
  const stages = changed(found.stages, ({ target }) => ({
    target: { ...target, contract: { ...target.contract, failuresByDesign } },
  }));
  return { ...found, stages };
}

async function withKeylessRepeats(found: Found & Fitted): Promise<Found & Fitted> {
  const { notes, ...learned } = await learnKeylessRepeats(found.stages[0]);
  if (notes.length === 0) return found;
  const stages = changed(found.stages, ({ target }) => ({ target: { ...target, ...learned } }));
  return { ...found, stages, notes: [...found.notes, ...notes] };
}

interface WithSetups {
  readonly first: Stage;
  readonly rules: RowRules;
  readonly notes: readonly string[];
}

/**
 * Learns the setups. Operations and deliveries share the one `effects` of a file. If it shows only the effects of the
 * operations, the deliveries are judged without it.
 */
async function withSetups(first: Stage): Promise<WithSetups> {
  try {
    const rules = await learnSetups(first);
    teachSetups([first], rules);
    return { first, rules, notes: [] };
  } catch (error) {
    if (!(error instanceof UnseenEffect) || !first.target.sharesEffects) throw error;
    const { effects: _, ...file } = first.target.file;
    return {
      ...(await withSetups(withTarget(first, { ...first.target, file }))),
      notes: ["`effects` does not show what the deliveries do, so they were judged without it"],
    };
  }
}

function withTarget(stage: Stage, target: Target): Stage {
  const isSameFile = target.file === stage.target.file;
  return { ...stage, target, groundTruth: isSameFile ? stage.groundTruth : stage.groundTruth.of(target.file) };
}

/** Skips most of the calibration, because each group of related messages runs its own baseline trials. */
async function forGroups(stages: Stages, run: PlannedRun | PlannedLoad | undefined): Promise<Calibration> {
  const { name } = stages[0].target.file;
  if (run === undefined || "isShared" in run)
    throw new Failure("usage", `${name}: found only groups of related messages, which only \`idemproof run\` tests`);
  const tables = await watchTables(stages[0], run.backends);
  return { ...NOTHING_FOUND, stages, [Symbol.asyncDispose]: async () => tables[Symbol.asyncDispose]() };
}

function withFailingKey(stage: Stage): Calibration {
  return { ...NOTHING_FOUND, stages: [stage], hasFailingKey: true, [Symbol.asyncDispose]: async () => undefined };
}

/** Measures the speed and then learns the statements, because the timeout decides how long a request can be held. */
async function fitTo(first: Stage, run: PlannedRun, found: Found, join: () => Promise<Stages>): Promise<Fitted> {
  await run.later;
  const fit = await fitOf(first, run, found);
  const given = await join();
  const size = { ...run.size, ...fit?.size };
  if (size.share !== undefined && first.target.file.start !== undefined) await settleAll(given.map(warmUpReplicas));
  const stages = changed(given, ({ timeoutMs }) => ({ timeoutMs: fit?.timeoutMs ?? timeoutMs, load: size }));
  const withTakeovers = !size.takesTurns && run.scenarios.some(({ isLong }) => isLong);
  // The statements are also needed to distinguish a job from a request that commits after its response.
  const isNeeded = run.scenarios.some(({ usesStoreProxy, usesWork }) => usesWork || !usesStoreProxy);
  const statements = isNeeded ? await learnStatements(stages, withTakeovers) : null;
  teachStatements(stages, statements);
  const withoutWrites = await learnWithoutWrites(first, statements);
  const isRedisDatabase = await hasOnlyRedisEffects(first);
  return { stages, withoutWrites, isRedisDatabase, ...(fit && { fit }), ...(statements && { statements }) };
}

async function fitOf(stage: Stage, { size, fitsExcept }: PlannedRun, { bestMs }: Found): Promise<Fit | null> {
  if (fitsExcept === undefined) return null;
  const { target } = stage;
  const { remote = {} } = target;
  // With a limit on created objects, that limit decides the size. Do not use up objects to measure the speed.
  const speed =
    remote.objectsMax === undefined
      ? await measureSpeed(stage, bestMs, size.inFlightMax)
      : { latencyMs: Math.max(...Object.values(bestMs)), costMs: 0, setupMs: 0, slowdown: 1 };
  const sizing = sizingOf(speed, { declared: target.file.size, last: await lastSizeOf(target) });
  if (sizing.by === "measurement" && remote.objectsMax === undefined) await keepSize(target, sizing.name);
  const fitted = fittedLoad(speed, sizing.name, size, fitsExcept);
  return {
    speed,
    // Hide the advice about a size near a limit. It needs a target file, and a direct run has none.
    sizing: remote.isDirect ? { ...sizing, isNearLimit: false } : sizing,
    timeoutMs: fitted.timeoutMs,
    size: { ...fitted.size, ...sizeWithin(remote, { ...size, ...fitted.size }, fitsExcept) },
  };
}

function changed([first, ...others]: Stages, changeOf: (stage: Stage) => Partial<Stage>): Stages {
  const copyOf = (stage: Stage): Stage => ({ ...stage, ...changeOf(stage) });
  return [copyOf(first), ...others.map(copyOf)];
}
