/**
 * Finds the queues in SQLite and Redis whose jobs leave no trace. No proxy shows the rows that SQLite or a script of
 * Redis writes, so the evidence comes from the change logs of those stores.
 */
import type { StateChange } from "../../../../model/run/state-changes.ts";
import { baseNameOf, isInRedis } from "../../../../model/run/writes.ts";
import type { RowChange } from "../../../../service/stores/changes/change-log.ts";
import type { ObservedStep } from "../../../plans/route-plans.ts";

/** A handler may release its lock this long after its response. The workers that a proxy can hold wait until then. */
export const RELEASE_MS = 50;
/**
 * A worker of SQLite may begin before Idemproof has read the response. So an effect after the insert of a job counts as
 * the request's own only in this first `share` of the job's life, and never if that life is shorter than `lifeMs`.
 */
const OWN_EFFECTS = { share: 0.05, lifeMs: 10 };

export interface LoggedWrite extends RowChange {
  readonly atMs: number;
}

/** One request, with all work that it has caused. Times are `Date.now()` values. */
export interface LoggedPlay {
  readonly writes: readonly LoggedWrite[];
  readonly steps: readonly ObservedStep[];
  /** The changes that are left at the end. */
  readonly changes: readonly StateChange[];
  readonly respondedMs: number;
  /** Whether a blocking read has taken a job early. Its worker got that job only after the response. */
  readonly hasWoken: boolean;
}

export interface Tables {
  isIgnored(place: string): boolean;
  /** The columns of the table's primary key and unique keys. */
  keysOf(place: string): readonly string[];
}

/** A row that the request has inserted into a table which is unchanged at the end. */
interface PassingRow {
  readonly play: LoggedPlay;
  readonly insert: LoggedWrite;
  /** For how long the row has outlived the response. Infinite if the log does not show when a worker finished it. */
  readonly outlivesMs: number;
}

/**
 * `plays` are of the same request. `suspects` are the tables that may be such queues, and `queues` those for which a
 * play shows it. A further play can clear a suspect, or confirm it.
 */
export function tracelessJobsIn(plays: readonly LoggedPlay[], tables: Tables) {
  const hasWork = plays.some((play) => hasEffectAfter(play, tables, play.respondedMs + 1));
  const places = new Set(hasWork ? [] : plays[0]?.writes.map(({ table }) => table.name));
  const suspects = [...places]
    .map((place) => ({ place, rows: plays.flatMap((play) => passingRowIn(play, place) ?? []) }))
    .filter(({ place, rows }) => !tables.isIgnored(place) && rows.length === plays.length && !isLock(rows, tables));
  const isTraceless = ({ play, insert, outlivesMs }: PassingRow): boolean => {
    if (isInRedis({ table: insert.table.name })) return true;
    const lifeMs = play.respondedMs + outlivesMs - insert.atMs;
    const ownMs = Math.max(0, OWN_EFFECTS.share * (lifeMs - OWN_EFFECTS.lifeMs));
    return lifeMs < Infinity && !hasEffectAfter(play, tables, insert.atMs + ownMs, play.writes.indexOf(insert));
  };
  return {
    suspects: suspects.map(({ place }) => place),
    queues: suspects.flatMap(({ place, rows }) => (rows.some(isTraceless) ? place : [])),
  };
}

function passingRowIn(play: LoggedPlay, place: string): PassingRow | undefined {
  const { writes, changes, respondedMs, hasWoken } = play;
  const [insert, ...later] = writes.filter(({ table }) => table.name === place);
  if (insert?.kind !== "insert" || insert.atMs > respondedMs + RELEASE_MS || insert.table.isTemporary) return undefined;
  if (changes.some((change) => change.place === place)) return undefined;
  const isOfWorker = insert.table.hasJobs || (hasWoken && isInRedis({ table: place }));
  const removal = isOfWorker ? undefined : later.findLast(({ kind }) => kind === "delete");
  return { play, insert, outlivesMs: (removal?.atMs ?? Infinity) - respondedMs };
}

/**
 * A lock ends with its request. No proxy holds a worker of SQLite, so a job there may end as early. But only a lock
 * needs the same key in each play. An `id` does not count, because SQLite reuses it.
 */
function isLock(rows: readonly PassingRow[], tables: Tables): boolean {
  const [first, ...others] = rows.map(({ insert }) => insert);
  // Most plays decide, because a busy machine may delay a release.
  const early = rows.filter(({ outlivesMs }) => outlivesMs < RELEASE_MS);
  if (first === undefined || 2 * early.length <= rows.length) return false;
  const { name, columns } = first.table;
  const isSame = (column: string): boolean =>
    !(column === "id" && columns[column] === "number") &&
    others.every(({ after }) => after?.[column] === first.after?.[column]);
  return isInRedis({ table: name }) || (others.length > 0 && tables.keysOf(name).some(isSame));
}

/** Whether a call or a lasting write may have come at `fromMs` or later. It skips the logged writes before `first`. */
function hasEffectAfter({ writes, steps, changes }: LoggedPlay, tables: Tables, fromMs: number, first = 0): boolean {
  return changes.some(({ place }) => {
    const logged = writes.findLastIndex(({ table }) => table.name === place);
    const step = steps.findLast(({ at, commits }) => at.place === place || commits?.includes(baseNameOf(place)));
    if (tables.isIgnored(place) || (logged >= 0 && logged < first)) return false;
    // Nothing shows when a file was written.
    return ((writes[logged] ?? step)?.atMs ?? Infinity) >= fromMs;
  });
}
