/** What the calibration of a load hands over to the thread that watches its tables and calls. Only plain data. */
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { type DependencyFacts, type LateReading, type Outbound, siteOf } from "../../model/run/outbound.ts";
import type { TableRules } from "../../model/run/writes.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { TableCalibration } from "../../operations/probes/tables/table-probe.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { Watched } from "../../operations/run/tables/open-logs.ts";
import type { Backends } from "../../service/backend.ts";
import type { Dependencies } from "../../service/mocks/dependencies.ts";
import { settledCalls } from "../../service/mocks/settled-calls.ts";
import { rulesOf } from "../../service/stores/changes/table-rules.ts";

export interface TableSettings extends Omit<Watched, "signal"> {
  readonly isOwnServer: boolean;
  readonly rules: TableRules;
  /** A string says why the change stream was lost. Null if no database had a change stream. */
  readonly calibration: TableCalibration | string | null;
}

export interface CallSettings {
  /** Receives each `CallBatch`. */
  readonly port: MessagePort;
  readonly facts: Readonly<Record<string, DependencyFacts>>;
  readonly footprints: Outbound["footprints"];
  readonly late: LateReading;
  /**
   * A call that should follow the response counts as missing after this much idle time. 0 if there are no such calls.
   */
  readonly patienceMs: number;
  /** True if `patienceMs` is also long enough for a job that a fault has interrupted. */
  readonly outlastsFaults: boolean;
  /** The dependencies that were called during calibration. */
  readonly called: readonly string[];
  /** The dependency routes that setups or background jobs also call. */
  readonly crowded: readonly string[];
}

export interface WatchSettings {
  readonly tables: TableSettings;
  /** Null if the target has no dependencies. */
  readonly calls: CallSettings | null;
  /** The operations that have a `setup`. */
  readonly withSetup: readonly string[];
  /** `work.comesBackMs` of the target file, or null if it is not set. */
  readonly comesBackMs: number | null;
}

/** Call it at the end of the calibration. `file` is the target file as the user wrote it. */
export function watchSettingsOf(
  { running, target }: Stage,
  file: TargetFile,
  backends: Partial<Backends>,
  calibration: TableSettings["calibration"],
): WatchSettings {
  const { databases, names, unknownStores = [], otherServers = [], folder, broker, dependencies } = running;
  const { tables, effects, totals } = file;
  return {
    tables: {
      target: {
        file: { tables, effects, totals, operations: target.file.operations, callers: target.file.callers },
        directory: target.directory,
        ...(target.rows && { rows: target.rows }),
      },
      running: { databases, names, unknownStores, otherServers, folder, broker: broker && {} },
      isOwnServer: backends.database?.kind !== "url",
      rules: rulesOf(file),
      calibration,
    },
    calls: dependencies === undefined ? null : callSettingsOf(dependencies, file),
    withSetup: Object.entries(file.operations).flatMap(([name, { setup }]) => (setup ? name : [])),
    comesBackMs: file.work?.comesBackMs ?? null,
  };
}

function callSettingsOf(dependencies: Dependencies, file: TargetFile): CallSettings {
  const { log, plans, facts, thread } = dependencies;
  const late = { isSettled: plans.late !== null };
  const { port1, port2 } = new MessageChannel();
  thread?.handOver(port1);
  const firstRequestAt = log.calls.find(({ flights }) => flights.length > 0)?.at ?? 0;
  const strays = settledCalls(log, plans.awaited).filter(
    ({ call, tie }) => call.at >= firstRequestAt && (tie === null || tie.owner.isSetup),
  );
  return {
    port: port2,
    facts,
    footprints: plans.lesson?.footprints() ?? {},
    late,
    patienceMs: late.isSettled
      ? Math.max(dependencies.late.patienceMs, (file.work?.comesBackMs ?? 0) + dependencies.late.quietMs)
      : 0,
    outlastsFaults: file.work?.comesBackMs !== undefined,
    called: [...new Set(log.calls.map(({ dependency }) => dependency))],
    crowded: [...new Set(strays.map(({ call }) => siteOf(call)))],
  };
}
