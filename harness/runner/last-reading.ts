/** The last reading of the ground truth of an environment. */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../core/settle-all.ts";
import type { TableReading } from "../model/run/writes.ts";
import { awaitCalls } from "./record-calls.ts";
import { recordSpending } from "./remote/created.ts";
import { recordSettledRules } from "./rules/record-rules.ts";
import type { Stage } from "./stage.ts";
import { untilWorkIsBack } from "./work/settle.ts";

/** The longest wait for the ground truth to stop changing. */
const QUIET_WITHIN_MS = 10_000;

/** Reads the ground truth when it has stopped changing, or when the wait for that is over. */
export async function readGroundTruth(stage: Stage, { waitsForBusyTables = true } = {}): Promise<void> {
  const { target, signal } = stage;
  try {
    // An interrupted run does not wait until the ground truth stops changing.
    if (signal.aborted) return;
    // Groups of related requests have already read their own effects.
    if (!target.isRelated) await readEffects(stage, waitsForBusyTables);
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
  // A handler whose client hung up may still be running, for as long as a slow request can take.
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
