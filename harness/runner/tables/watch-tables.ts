/** Opens the change streams of a run, and learns what one plain request writes. */
import { Failure } from "../../core/fail.ts";
import { settleAll } from "../../core/settle-all.ts";
import type { Backends } from "../../environment/backend.ts";
import { isListed, type TableRules } from "../../model/run/writes.ts";
import type { Attempt } from "../../model/target/operation.ts";
import type { TargetFile } from "../../model/target/target.ts";
import { type ChangeLog, MESSAGE_TABLE } from "../../probes/tables/change-log.ts";
import { OperationNames } from "../../probes/tables/operation-names.ts";
import { TableProbe } from "../../probes/tables/table-probe.ts";
import { readStatement } from "../../store-proxy/statement.ts";
import { storeAt } from "../../stores/list.ts";
import { sendSamples } from "../calibration/footprint-samples.ts";
import type { Stages } from "../running-order.ts";
import type { Stage } from "../stage.ts";
import { TableWatch } from "./table-watch.ts";

/** Call it after the first plain requests, which may write more than later ones. Dispose of it after the last reading. */
export async function watchTables(stages: Stages, backends?: Partial<Backends>): Promise<AsyncDisposable> {
  const opened: ChangeLog[] = [];
  const end = async (): Promise<void> => void (await Promise.all(opened.map((log) => log[Symbol.asyncDispose]())));
  try {
    const isOwnServer = backends?.database?.kind !== "url";
    await begin(stages, await settleAll(stages.map((stage) => openLogs(stage, isOwnServer, opened))));
    return { [Symbol.asyncDispose]: end };
  } catch (error) {
    await end();
    throw error;
  }
}

/** For each environment: its logs, and a text for each database that has none. */
async function begin(stages: Stages, found: readonly (readonly (ChangeLog | string)[])[]): Promise<void> {
  const [{ runId, journal, target }] = stages;
  const shared = { names: new OperationNames(runId), changedColumns: new Set<string>() };
  const rules = rulesOf(target.file);
  const probes = stages.map((stage, index) => {
    const all = found[index] ?? [];
    const logs = all.filter((one) => typeof one !== "string");
    // An operation may write to any of the databases, so watching only some of them would show effects as lost.
    const probe = logs.length > 0 && logs.length === all.length ? new TableProbe(logs, shared) : null;
    const omitted = () =>
      all.flatMap((one) => (typeof one === "string" ? withoutStream(one, target.file) : one.omitted));
    const first = stages[0].state.tables ?? null;
    if (all.length > 0) stage.state.tables = new TableWatch({ stage, probe, rules, omitted, first });
    if (probe !== null && index === 0) checkCounted(target.file, logs);
    return probe;
  });
  const watch = stages[0].state.tables;
  if (!probes[0] || watch === undefined) return;
  const open = new Map<string, Attempt>();
  journal.listen((event) => {
    if (event.type === "invoked") {
      open.set(event.attempt.id, event.attempt);
      shared.names.note(event.attempt, null);
    } else if (event.type === "completed") {
      const attempt = open.get(event.attemptId);
      if (attempt !== undefined) shared.names.note(attempt, event.outcome);
      open.delete(event.attemptId);
    }
  });
  await sendSamples(stages[0], watch, shared.names);
}

function openLogs(stage: Stage, isOwnServer: boolean, opened: ChangeLog[]): Promise<readonly (ChangeLog | string)[]> {
  const { target, running, signal } = stage;
  const opening = placesOf(target.file, Object.keys(running.databases)).flatMap((place) => {
    const own = running.databases[place];
    const options = { signal, isOwnDatabase: own !== undefined, isOwnServer: isOwnServer && own !== undefined };
    return storeAt(own ?? place)?.sql?.changeLog?.(own ?? place, options) ?? [];
  });
  return settleAll(
    opening.map(async (one) => {
      const log = await one;
      if (typeof log !== "string") opened.push(log);
      return log;
    }),
  );
}

/** Names of the run's databases, and URLs. */
function placesOf({ tables, effects, totals }: TargetFile, started: readonly string[]): readonly string[] {
  if (tables?.watch === false) return [];
  const queried = [effects, totals].flatMap((source) => (source !== undefined && "on" in source ? source.on : []));
  return [...new Set(tables?.on === undefined ? [...started, ...queried] : [tables.on].flat())];
}

function withoutStream(reason: string, { effects }: TargetFile): string {
  const instead = effects === undefined ? "or name the effects with `effects`" : "`effects` was used instead";
  return `no table was watched, because PostgreSQL gave no change stream (${reason}): it needs wal_level = logical and a user with REPLICATION; ${instead}`;
}

function rulesOf({ tables, effects, totals, records }: TargetFile): TableRules {
  const readBy = (source: TargetFile["effects" | "records"]): readonly string[] =>
    source !== undefined && "sql" in source ? readStatement(source.sql).reads : [];
  return {
    count: tables?.count ?? [],
    ignore: tables?.ignore ?? [],
    queried: [...readBy(effects), ...readBy(totals)],
    records: readBy(records),
  };
}

/** A name with a typing error would leave its table unjudged. */
function checkCounted({ name: target, tables }: TargetFile, logs: readonly ChangeLog[]): void {
  const shapes = logs.flatMap((log) => log.tables());
  const exists = (name: string): boolean =>
    name.startsWith(MESSAGE_TABLE) ||
    shapes.some(({ name: table, columns }) =>
      Object.keys(columns).some((column) => isListed([name], { table, column })),
    );
  const unknown = tables?.count?.find((name) => !exists(name));
  if (unknown === undefined) return;
  const known = [...new Set(shapes.map(({ name }) => name))].sort().slice(0, 20).join(", ");
  throw new Failure(
    "usage",
    `${target}: tables.count: found ${JSON.stringify(unknown)}, expected a table or table.column of the database, such as ${known}`,
  );
}
