/** Finds the tables that a service empties when it starts. Every restart would then look like lost and repeated effects. */
import { Failure } from "../../../core/fail.ts";
import type { Commit, RowChange } from "./change-log.ts";
import { livesIn } from "./row-lives.ts";

/** From the launch of a replica until it is ready, by `Date.now()`. */
export interface Restart {
  readonly fromMs: number;
  readonly untilMs: number;
}

/** Extra time after a replica is ready, because a service may listen first and prepare its tables afterwards. */
const AFTER_READY_MS = 1_000;

/**
 * Returns the tables that lost all their rows during the restart, each with the changes that had written those rows.
 */
export function emptiedDuring(
  commits: readonly Commit[],
  { fromMs, untilMs }: Restart,
): ReadonlyMap<string, readonly RowChange[]> {
  const before = commits.filter(({ atMs }) => atMs < fromMs);
  const during = commits.filter((one) => one.atMs >= fromMs && one.fromMs <= untilMs + AFTER_READY_MS);
  const deletes = during.flatMap(({ changes }) => changes.filter(({ kind }) => kind === "delete"));
  const emptied = new Map<string, RowChange[]>(deletes.map(({ table }) => [table.name, []]));
  if (emptied.size === 0) return emptied;
  const after = livesIn([...before, ...during]);
  for (const [change, { last }] of livesIn(before)) {
    if (last === null) continue;
    if (after.get(change)?.last === null) emptied.get(change.table.name)?.push(change);
    else emptied.delete(change.table.name);
  }
  return emptied;
}

export function truncatedIn(commits: readonly Commit[]): readonly string[] {
  return commits.flatMap(({ changes }) => changes.flatMap(({ isWhole, table }) => (isWhole ? table.name : [])));
}

/**
 * This error ends a run without a verdict, because everything that the run has seen since the restart is misleading.
 */
export class EmptiedAtStart extends Failure {
  constructor(tables: readonly string[]) {
    const names = [...new Set(tables)].sort();
    super(
      "usage",
      `the service drops or empties ${names.length === 1 ? "the table" : "the tables"} ${names.join(", ")} when it starts. Idemproof restarts replicas, so it cannot tell which effects were lost or repeated. Create the schema once, in start.migrate, and switch the reset off: look for sync({ force: true }), dropSchema, ddl-auto=create, drop_all(), truncate, or a delete of all rows`,
    );
  }
}
