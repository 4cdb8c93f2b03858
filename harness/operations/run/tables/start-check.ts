/** Ends the run if the restart of a replica has emptied the tables of the effects. No verdict would be true then. */
import { isListed, isPattern, type TableRules } from "../../../model/run/writes.ts";
import {
  EmptiedAtStart,
  emptiedDuring,
  type Restart,
  truncatedIn,
} from "../../../service/stores/changes/emptied-tables.ts";
import type { TableProbe } from "../../probes/tables/table-probe.ts";

export interface UsualTables {
  /** The tables in which an operation leaves lasting rows. */
  readonly written: readonly string[];
  /** Whether the table stores the effect of an operation. */
  isEffect(table: string): boolean;
}

/**
 * Emptying a table of locks or logs is allowed. Emptying only the keys is a defect, which the scenarios report. `usual`
 * is called only if a table was emptied.
 */
export async function checkRestarts(
  probe: TableProbe,
  restarts: readonly Restart[],
  rules: TableRules,
  usual: () => Promise<UsualTables>,
): Promise<void> {
  const isJudged = (table: string): boolean => !isPattern(table) && !isListed(rules.ignore, { table });
  const sinceMs = Math.min(...restarts.map(({ fromMs }) => fromMs));
  // Ignore a failed log here. Its reading reports the failure.
  const dropped = await Promise.all(probe.databases.map(({ log }) => log.dropped?.().catch(() => []) ?? []));
  const commits = probe.databases.flatMap((database) => database.commits);
  const wiped = [...dropped.flat(), ...truncatedIn(commits.filter(({ atMs }) => atMs >= sinceMs))].filter(isJudged);
  // Deleted rows count only if one belongs to a successful operation, because a service may delete unfinished work at
  // startup.
  const deleted = probe.databases
    .flatMap((database) => restarts.map((restart) => ({ restart, emptied: emptiedDuring(database.commits, restart) })))
    .flatMap(({ restart, emptied }) =>
      [...emptied].flatMap(([table, rows]) =>
        isJudged(table) && rows.length > 0 && probe.hasSuccessAmong(rows, restart.fromMs) ? table : [],
      ),
    );
  if (wiped.length + deleted.length === 0) return;
  const { written, isEffect } = await usual();
  const all = written.filter(isJudged);
  const isAllWiped = all.length > 0 && all.every((table) => wiped.includes(table));
  if (isAllWiped || [...wiped, ...deleted].some(isEffect)) throw new EmptiedAtStart([...wiped, ...deleted]);
}
