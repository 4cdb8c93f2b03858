/**
 * Filters out changes to expiring rows, which are assumed to be caches, locks, or rate limits. Tables in `tables.count`
 * are kept.
 */

import { isListed } from "../../../model/run/writes.ts";
import type { Commit, RowChange } from "../../../service/stores/changes/change-log.ts";

/** `counted` is `tables.count`. If it names a column, the column's whole table is kept. */
export function withoutExpiring(commits: readonly Commit[], counted: readonly string[]): readonly Commit[] {
  const isKept = ({ table: { name, isTemporary } }: RowChange): boolean =>
    !isTemporary || isListed(counted, { table: name }) || counted.some((one) => one.startsWith(`${name}.`));
  return commits.map((commit) =>
    commit.changes.every(isKept) ? commit : { ...commit, changes: commit.changes.filter(isKept) },
  );
}
