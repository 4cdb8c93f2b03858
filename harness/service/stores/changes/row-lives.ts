/** Groups the changes of a change log by the row that they affect. */
import { isFile } from "../../../model/run/writes.ts";
import { type Commit, identityOf, idIn, type RowChange, type Values } from "./change-log.ts";

/** The history of one row, from its first change to its last. */
export interface Life {
  /** The row's last values, or null if it was deleted. */
  last: Values | null;
  readonly changes: RowChange[];
}

export type Lives = ReadonlyMap<RowChange, Life>;

export function livesIn(commits: readonly Commit[]): Lives {
  const lives = new Map<RowChange, Life>();
  // Each identity has a list, because rows without a primary key can be equal.
  const living = new Map<string, Life[]>();
  for (const change of commits.flatMap(({ changes }) => changes)) {
    const { table, kind, before, after } = change;
    if (change.isWhole) endAll(living, change);
    const known = kind === "insert" ? undefined : living.get(identityOf(table, before ?? after ?? {}))?.pop();
    const life = known ?? { last: null, changes: [] };
    life.last = after;
    life.changes.push(change);
    lives.set(change, life);
    if (after === null) continue;
    const identity = identityOf(table, after);
    if (living.get(identity)?.push(life) === undefined) living.set(identity, [life]);
  }
  return lives;
}

function endAll(living: Map<string, Life[]>, truncation: RowChange): void {
  const prefix = idIn(truncation.table.name, "");
  for (const [identity, same] of living) {
    if (!identity.startsWith(prefix)) continue;
    for (const life of same) {
      life.last = null;
      life.changes.push(truncation);
    }
    living.delete(identity);
  }
}

/** Whether a file entry was created and later removed, as for a temporary file or a half-written line. */
export function wasPassing(change: RowChange, lives: Lives): boolean {
  const life = isFile(change.table.name) ? lives.get(change) : undefined;
  return life?.last === null && life.changes[0]?.kind === "insert";
}
