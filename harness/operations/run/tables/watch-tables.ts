/** Opens the database change streams of a run, and learns what one fault-free request writes. */

import { Failure } from "../../../core/fail.ts";
import { suggestion } from "../../../core/nearest-name.ts";
import { settleAll } from "../../../core/settle-all.ts";
import { isListed, isPattern } from "../../../model/run/writes.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import type { TargetFile } from "../../../model/target/target.ts";
import { speaksOfWork } from "../../../model/target/target-work.ts";
import type { Backends } from "../../../service/backend.ts";
import { type ChangeLog, MESSAGE_TABLE } from "../../../service/stores/changes/change-log.ts";
import { OperationNames } from "../../../service/stores/changes/operation-names.ts";
import { rulesOf } from "../../../service/stores/changes/table-rules.ts";
import { type SharedNames, TableProbe } from "../../probes/tables/table-probe.ts";
import { sendSamples } from "../calibration/footprint-samples.ts";
import type { Stage } from "../stage.ts";
import { openLogs } from "./open-logs.ts";
import { TableWatch } from "./table-watch.ts";

export interface WatchedTables extends AsyncDisposable {
  /** Starts watching more environments. They reuse the baseline samples of the first environment. */
  add(stages: readonly Stage[]): Promise<void>;
}

/**
 * Call this function after the first plain requests, which may write more than later ones. Dispose of the result after
 * the last read.
 */
export async function watchTables(
  first: Stage,
  backends?: Partial<Backends>,
  load?: { readonly isShared: boolean },
): Promise<WatchedTables> {
  const opened: ChangeLog[] = [];
  const watched: ChangeLog[] = [];
  const end = async (): Promise<void> => void (await Promise.all(opened.map((log) => log[Symbol.asyncDispose]())));
  // A load opens its own logs later, so the calibration's logs must not leave a replication slot behind.
  const isOwnServer = backends?.database?.kind !== "url" && load === undefined;
  const names = new OperationNames(load?.isShared ? null : first.runId);
  const shared: SharedNames = { names, changedColumns: new Set(), successes: new Map() };
  const rules = rulesOf(first.target.file);
  const open = async (stage: Stage): Promise<void> => {
    // Watch files in advance where no request has run yet: in later environments, and in that of a group.
    const wantsFiles = watched.length > 0 || stage.target.isRelated === true;
    const found = await openLogs(stage, isOwnServer, opened, false, wantsFiles);
    const { logs, missing } = found;
    watched.push(...logs);
    const probe = logs.length > 0 ? new TableProbe(logs, shared) : null;
    if (probe !== null || missing.length + found.omitted().length > 0)
      stage.state.tables = new TableWatch({ stage, probe, rules, found, first: first.state.tables ?? null });
  };
  try {
    await open(first);
    if (watched.length > 0) await begin(first, watched, shared, load === undefined);
    return { add: async (stages) => void (await settleAll(stages.map(open))), [Symbol.asyncDispose]: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** `logs` holds the logs of the first environment. The logs of other environments are appended later. */
async function begin(first: Stage, logs: readonly ChangeLog[], shared: SharedNames, isRun: boolean): Promise<void> {
  const { journal, target, state } = first;
  checkCounted(target.file, logs);
  const watch = state.tables;
  if (watch === undefined) return;
  const open = new Map<string, Attempt>();
  journal.listen((event) => {
    if (watch.isOver) return;
    if (event.type === "invoked" || event.type === "completed") for (const log of logs) log.mark?.();
    if (event.type === "invoked") {
      open.set(event.attempt.id, event.attempt);
      shared.names.note(event.attempt, null);
      shared.names.noteBegin(event.attempt.reference, Date.now());
    } else if (event.type === "completed") {
      const attempt = open.get(event.attemptId);
      if (attempt !== undefined) noteOutcome(shared, attempt, event.outcome);
      open.delete(event.attemptId);
    }
  });
  // A group needs no samples, because it has baseline trials.
  if (target.isRelated) return;
  await sendSamples(first, watch, shared.names);
  // A load skips this step, because it checks only the total of writes that name no operation.
  if (isRun && (await watch.findStrayWork(speaksOfWork(target.file))))
    await sendSamples(first, watch, shared.names, "footprint-of-job");
  else if (await watch.forgetMixedSamples()) await sendSamples(first, watch, shared.names, "second-footprint");
  await watch.findUnseenWrites();
}

function noteOutcome({ names, successes }: SharedNames, attempt: Attempt, outcome: Outcome): void {
  names.note(attempt, outcome);
  if (outcome.kind !== "responded" || outcome.status >= 300) return;
  const { id, operation, reference, endpoint } = attempt;
  const body = outcome.body.text;
  const bodies = successes.get(reference) ?? new Map();
  if (!bodies.has(body))
    successes.set(reference, bodies.set(body, { attempt: id, operation, reference, endpoint, body, atMs: Date.now() }));
}

/** Rejects unknown names in `tables.count` and `tables.sometimes`. A misspelled table would go unchecked. */
function checkCounted({ name: target, tables }: TargetFile, logs: readonly ChangeLog[]): void {
  const shapes = logs.flatMap((log) => log.tables());
  const exists = (name: string): boolean =>
    // Message tables and patterns are not in any catalogue before their first write.
    name.startsWith(MESSAGE_TABLE) ||
    isPattern(name) ||
    shapes.some(({ name: table, columns }) =>
      // Ignore a path inside a JSON column, because the catalogue has only the column.
      Object.keys(columns).some((column) => isListed([name, name.replace(/\/.*/, "")], { table, column })),
    );
  const listed = (["count", "sometimes"] as const).flatMap((list) => tables?.[list]?.map((name) => [list, name]) ?? []);
  const [list, unknown] = listed.find(([, name = ""]) => !exists(name)) ?? [];
  if (unknown === undefined) return;
  const names = [...new Set(shapes.map(({ name }) => name))].sort();
  const known = `${names.slice(0, 20).join(", ")}${suggestion(unknown, names)}`;
  throw new Failure(
    "usage",
    `${target}: tables.${list}: found ${JSON.stringify(unknown)}, expected a table or table.column of the database, such as ${known}`,
  );
}
