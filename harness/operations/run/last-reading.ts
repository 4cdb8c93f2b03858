/** Reads the final effects of an environment (the "ground truth") at the end of a run. */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../../core/settle-all.ts";
import type { TableReading } from "../../model/run/writes.ts";
import { hasTrials } from "../../model/target/related.ts";
import { awaitCalls } from "./record-calls.ts";
import { recordSpending } from "./remote/created.ts";
import { recordSettledRules } from "./rules/record-rules.ts";
import type { Stage } from "./stage.ts";
import { untilWorkIsBack } from "./work/settle.ts";

/** The longest wait for the results of the effect queries to stop changing. */
const QUIET_WITHIN_MS = 10_000;

/** Reads and records the final effects, once they stop changing or the wait for that times out. */
export async function readGroundTruth(stage: Stage, { waitsForBusyTables = true } = {}): Promise<void> {
  const { target, signal } = stage;
  try {
    // Skip the read in an interrupted run, because it would wait for the effects to stop changing.
    if (signal.aborted) return;
    // Groups and journeys have already read their own effects.
    if (!hasTrials(target)) await readEffects(stage, waitsForBusyTables);
    await recordSettledRules(stage);
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    recordSpending(stage);
  }
}

async function readEffects(stage: Stage, waitsForBusyTables: boolean): Promise<void> {
  await untilWorkIsBack(stage);
  await stage.jobs.finish(stage);
  const recordCalls = await awaitCalls(stage);
  let isWorking = false;
  try {
    isWorking = (await readStores(stage, waitsForBusyTables))?.quiet === false;
  } finally {
    recordCalls(isWorking);
  }
}

async function readStores(stage: Stage, waitsForBusyTables: boolean): Promise<TableReading | undefined> {
  const { name, target, groundTruth, journal, signal, now } = stage;
  const { tables } = stage.state;
  if (!groundTruth.exists && tables === undefined && stage.state.rules === undefined) return undefined;
  // Wait for the duration of the slowest request, because a handler may still be running after its client disconnected.
  const slowestMs = Math.max(0, ...Object.values(target.file.operations).map(({ slow }) => slow?.ms ?? 0));
  await sleep(slowestMs, undefined, { signal });
  const readQueries = async (): Promise<void> => {
    const last = await groundTruth.readAtTheEnd(QUIET_WITHIN_MS, 2 * (stage.running.workers?.delayMs ?? 0));
    journal.record({ type: "observed", at: now(), scenario: null, stage: name, books: last });
  };
  await settleAll([groundTruth.exists ? readQueries() : undefined, tables?.settle(waitsForBusyTables)]);
  const reading = await tables?.read();
  if (reading !== undefined) journal.record({ type: "written", at: now(), stage: name, reading });
  return reading;
}
