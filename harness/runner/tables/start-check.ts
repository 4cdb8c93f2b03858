/** Ends the run if the restart of a replica has emptied the tables of the effects. No verdict would be true then. */
import { isListed, isPattern, type TableRules } from "../../model/run/writes.ts";
import { EmptiedAtStart, emptiedDuring, type Restart, truncatedIn } from "../../probes/tables/emptied-tables.ts";
import type { TableProbe } from "../../probes/tables/table-probe.ts";

export interface UsualTables {
  /** Those in which an operation leaves something. */
  readonly written: readonly string[];
  /** Is this a table of an operation's effect? */
  isEffect(table: string): boolean;
}

/**
 * A service may well empty a table of locks or of logs. One that empties its keys alone has a defect, which the
 * scenarios report. `usual` is asked only if a table was emptied.
 */
export async function checkRestarts(
  probe: TableProbe,
  restarts: readonly Restart[],
  rules: TableRules,
  usual: () => Promise<UsualTables>,
): Promise<void> {
  const isJudged = (table: string): boolean => !isPattern(table) && !isListed(rules.ignore, { table });
  const sinceMs = Math.min(...restarts.map(({ fromMs }) => fromMs));
  // A log that has failed says so in its reading.
  const dropped = await Promise.all(probe.databases.map(({ log }) => log.dropped?.().catch(() => []) ?? []));
  const commits = probe.databases.flatMap((database) => database.commits);
  const wiped = [...dropped.flat(), ...truncatedIn(commits.filter(({ atMs }) => atMs >= sinceMs))].filter(isJudged);
  // A service may delete unfinished work when it starts, so one of the rows must belong to a success.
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
