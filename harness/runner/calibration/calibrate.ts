/**
 * The first requests of a run or a load, in order. Each phase returns what it has learned, and later phases build on it:
 *
 * 1. the form of the key,
 * 2. how the ground truth shows a `setup`,
 * 3. whether plain requests work, and what they add,
 * 4. the calls to dependencies,
 * 5. the writes to tables,
 * 6. the speed,
 * 7. the statements.
 *
 * No two phases overlap, so a sample never has a request of another phase in flight beside it.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { Failure } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import type { Backends } from "../../environment/backend.ts";
import type { Sizing, Speed } from "../../model/run/load.ts";
import type { Scenario } from "../../model/run/scenario.ts";
import type { RunSize } from "../plan-context.ts";
import type { Stages } from "../running-order.ts";
import type { Stage } from "../stage.ts";
import { watchTables } from "../tables/watch-tables.ts";
import { type FittedLoad, type FixedLoad, fittedLoad } from "./fitted-load.ts";
import { keyFormOf } from "./key-quotes.ts";
import { keepSize, lastSizeOf } from "./last-size.ts";
import { learnCalls, learnCallsAgain } from "./learn-calls.ts";
import { learnSetups, UnseenEffect } from "./learn-setups.ts";
import { learnStatements, type StatementLesson } from "./learn-statements.ts";
import { teachCalls, teachSetups, teachStatements } from "./lessons.ts";
import { measureSpeed, warmUpReplicas } from "./measure-speed.ts";
import { checkPlainRequests, type Found } from "./readiness.ts";
import { sizingOf } from "./sizing.ts";
import { webhookNotes } from "./webhook-notes.ts";

/** How long to watch for statements that the target sends on a timer. */
const BACKGROUND_MS = 600;

/** What a run will do after its calibration. */
export interface PlannedRun {
  readonly scenarios: readonly Scenario[];
  readonly size: RunSize;
  /** The run fits its load to the target, except for these values. Default: it keeps its size and its timeout. */
  readonly fitsExcept?: FixedLoad;
  readonly backends?: Partial<Backends>;
}

/** A load that watches tables and calls. It needs neither the speed nor the statements. */
export interface PlannedLoad {
  /** Other shards write to its database too. */
  readonly isShared: boolean;
  readonly backends: Partial<Backends>;
}

/** Dispose of it after the last reading of the ground truth. That closes the change streams. */
export interface Calibration extends Found, AsyncDisposable {
  /** With the contract that the target really follows, and the timeout and the load that suit it. */
  readonly stages: Stages;
  /** Left out if the speed was not measured. */
  readonly fit?: Fit;
  /** Left out if no store proxy has seen the statements. */
  readonly statements?: StatementLesson;
}

export interface Fit extends FittedLoad {
  readonly speed: Speed;
  readonly sizing: Sizing;
}

/**
 * Learns in the first environment, for all of them. Without `run` it only checks the form of the key and the plain
 * requests, which is all that a bench needs. Throws a `not-ready` failure if no later verdict would be reliable.
 */
export async function calibrate(given: Stages, run?: PlannedRun | PlannedLoad): Promise<Calibration> {
  await watchBackground(given[0]);
  await Promise.all(given.map(({ sessions }) => sessions.open()));
  if (given[0].target.isRelated) return forGroups(given, run);
  const { contract, notes: ofKey } = await keyFormOf(given[0]);
  const { stages, notes } = await withSetups(changed(given, ({ target }) => ({ target: { ...target, contract } })));
  const plain = await checkPlainRequests(stages[0]);
  const found = { ...plain, notes: [...ofKey, ...notes, ...plain.notes, ...webhookNotes(stages[0])] };
  for (const stage of stages) endBackground(stage);
  if (run === undefined) return { ...found, stages, [Symbol.asyncDispose]: async () => undefined };
  teachCalls(stages, await learnCalls(stages[0]));
  const tables = await watchTables(stages, run.backends, "isShared" in run ? run : undefined);
  const close = async (): Promise<void> => tables[Symbol.asyncDispose]();
  try {
    const fitted = "isShared" in run ? { stages } : await fitTo(stages, run, found);
    teachCalls(stages, await learnCallsAgain(stages[0]));
    await settleAll(stages.map(async ({ state }) => state.tables?.drain()));
    return { ...found, ...fitted, [Symbol.asyncDispose]: close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** A file has one `effects`. If that shows what its operations make, the deliveries about those things do without it. */
async function withSetups(given: Stages): Promise<{ readonly stages: Stages; readonly notes: readonly string[] }> {
  try {
    teachSetups(given, await learnSetups(given[0]));
    return { stages: given, notes: [] };
  } catch (error) {
    if (!(error instanceof UnseenEffect) || !given[0].target.sharesEffects) throw error;
    const { effects: _, ...file } = given[0].target.file;
    const stages = changed(given, ({ target, groundTruth }) => ({
      target: { ...target, file },
      groundTruth: groundTruth.of(file),
    }));
    return {
      ...(await withSetups(stages)),
      notes: ["`effects` does not show what the deliveries do, so they were judged without it"],
    };
  }
}

/** Each group of related messages has clean trials of its own. */
function forGroups(stages: Stages, run: PlannedRun | PlannedLoad | undefined): Calibration {
  const { name } = stages[0].target.file;
  if (run === undefined || "isShared" in run)
    throw new Failure("usage", `${name}: found only groups of related messages, which only \`idemproof run\` tests`);
  const found = { repeatsReference: true, notes: [], foreignColumns: {}, totals: {}, bestMs: {} };
  return { ...found, stages, [Symbol.asyncDispose]: async () => undefined };
}

/** Before the first request, a replica sends only what it sends by itself. */
async function watchBackground(stage: Stage): Promise<void> {
  if (stage.running.storeProxies.length > 0) await sleep(BACKGROUND_MS, undefined, { signal: stage.signal });
  endBackground(stage);
}

function endBackground({ running }: Stage): void {
  for (const proxy of running.storeProxies) proxy.stopLearning();
}

/** The statements come after the speed, because the time for which a request is held depends on the timeout. */
async function fitTo(
  given: Stages,
  run: PlannedRun,
  found: Found,
): Promise<Pick<Calibration, "stages" | "fit" | "statements">> {
  const fit = await fitOf(given[0], run, found);
  const size = { ...run.size, ...fit?.size };
  if (size.share !== undefined && given[0].target.file.start !== undefined) await settleAll(given.map(warmUpReplicas));
  const stages = changed(given, ({ timeoutMs }) => ({ timeoutMs: fit?.timeoutMs ?? timeoutMs, load: size }));
  const withTakeovers = !size.takesTurns && run.scenarios.some(({ isLong }) => isLong);
  // The statements also tell a job from a request that commits after its response.
  const isNeeded = run.scenarios.some(({ usesStoreProxy, usesWork }) => usesWork || !usesStoreProxy);
  const statements = isNeeded ? await learnStatements(stages, withTakeovers) : null;
  teachStatements(stages, statements);
  return { stages, ...(fit && { fit }), ...(statements && { statements }) };
}

async function fitOf(stage: Stage, { size, fitsExcept }: PlannedRun, { bestMs }: Found): Promise<Fit | null> {
  if (fitsExcept === undefined) return null;
  const speed = await measureSpeed(stage, bestMs, size.inFlightMax);
  const { target } = stage;
  const sizing = sizingOf(speed, { declared: target.file.size, last: await lastSizeOf(target) });
  if (sizing.by === "measurement") await keepSize(target, sizing.name);
  return { speed, sizing, ...fittedLoad(speed, sizing.name, size, fitsExcept) };
}

function changed([first, ...others]: Stages, changeOf: (stage: Stage) => Partial<Stage>): Stages {
  const copyOf = (stage: Stage): Stage => ({ ...stage, ...changeOf(stage) });
  return [copyOf(first), ...others.map(copyOf)];
}
