/** The last reading of the books of a stage. */

import { setTimeout as sleep } from "node:timers/promises";
import { settleAll } from "../core/settle-all.ts";
import { jobsOf } from "./jobs.ts";
import { recordCalls } from "./record-calls.ts";
import type { Stage } from "./stage.ts";
import { tableWatchOf } from "./watch-tables.ts";

/** The longest wait for the books to stop changing. */
const QUIET_WITHIN_MS = 10_000;

/** The last reading of a stage: when it is quiet, or as quiet as it gets. */
export async function readGroundTruth(stage: Stage): Promise<void> {
  const { name, target, books, journal, signal, now } = stage;
  // An interrupted run does not wait until the books are quiet.
  if (signal.aborted) return;
  try {
    await jobsOf(stage).finish(stage);
    await recordCalls(stage);
    const tables = tableWatchOf(stage);
    if (!books.exists && tables === undefined) return;
    // A handler whose client hung up may still be at work, for as long as the target can be asked to take.
    const slowestMs = Math.max(0, ...Object.values(target.file.operations).map(({ slow }) => slow?.ms ?? 0));
    await sleep(slowestMs, undefined, { signal });
    const readQueries = async (): Promise<void> => {
      const last = await books.readAtTheEnd(QUIET_WITHIN_MS);
      journal.record({ type: "observed", at: now(), scenario: null, stage: name, books: last });
    };
    await settleAll([books.exists ? readQueries() : undefined, tables?.settle()]);
    const reading = await tables?.read();
    if (reading !== undefined) journal.record({ type: "written", at: now(), stage: name, reading });
  } catch (error) {
    if (!signal.aborted) throw error;
  }
}
