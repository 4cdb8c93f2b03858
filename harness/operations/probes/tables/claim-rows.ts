/** Finds the rows that store an idempotency key, and the timestamps that the service wrote into them. */
import { grouped } from "../../../core/grouped.ts";
import { FILE_TABLE } from "../../../model/run/writes.ts";
import { namesOfKey } from "../../../model/target/key-forms.ts";
import type { Attempt } from "../../../model/target/operation.ts";
import {
  type ChangeLog,
  type Commit,
  identityOf,
  type StoredRow,
  type Values,
} from "../../../service/stores/changes/change-log.ts";
import { timesIn, type WrittenTime, withEarlierTimes } from "./written-times.ts";

export interface ClaimRow extends StoredRow {
  readonly log: ChangeLog;
  /** The `Date.now()` time of the row's last change. */
  readonly writtenMs: number;
  readonly times: readonly ClaimTime[];
}

interface ClaimTime extends WrittenTime {
  readonly column: string;
  /** When the service wrote this time, by `Date.now()`. */
  readonly writtenMs: number;
}

interface Database {
  readonly log: ChangeLog;
  readonly commits: readonly Commit[];
}

/**
 * Returns the rows that were inserted with the key, as they are now or were at `untilMs`. A table with several such
 * rows is skipped, because it is a log of attempts.
 */
export function claimRowsOf(databases: readonly Database[], attempt: Attempt, untilMs = Infinity): readonly ClaimRow[] {
  if (!attempt.key) return [];
  const names = namesOfKey(attempt.key);
  const holdsKey = (values: Values): boolean => {
    const text = Object.values(values).join(" ").toLowerCase();
    return names.some((name) => text.includes(name));
  };
  const sent = JSON.stringify(attempt.request);
  return databases.flatMap(({ log, commits }) => {
    const rows = new Map<string, ClaimRow>();
    for (const { atMs, changes } of commits) {
      if (atMs > untilMs) break;
      for (const { table, kind, before, after } of changes) {
        if (table.name.startsWith(FILE_TABLE)) continue;
        const identity = identityOf(table, before ?? after ?? {});
        const known = rows.get(identity);
        rows.delete(identity);
        if (after === null || (known === undefined && (kind !== "insert" || !holdsKey(after)))) continue;
        const row = { table, values: { ...known?.values, ...after } };
        rows.set(identityOf(table, after), { ...row, log, writtenMs: atMs, times: timesOf(row, atMs, known) });
      }
    }
    const present = [...rows.values()].flatMap((row) => {
      const values = log.present === undefined || untilMs < Infinity ? row.values : log.present(row);
      if (values === null) return [];
      // Skip timestamps that came from the request. They do not describe the key's lease, and must not be backdated.
      const times = timesOf({ ...row, values }, row.writtenMs, row).filter(({ text }) => !sent.includes(text));
      return { ...row, values, times };
    });
    const byTable = grouped(present, ({ table }) => table.name);
    return [...byTable.values()].flatMap((same) => (same.length === 1 ? same : []));
  });
}

/** Moves the row's timestamps back by `ms` to simulate elapsed time. Rejects if the store refuses the update. */
export async function age({ log, table, values, times }: ClaimRow, ms: number): Promise<void> {
  const cells = [...grouped(times, ({ column }) => column)].map(
    ([column, own]) => [column, withEarlierTimes(values[column] ?? "", own, Math.ceil(ms / 1000))] as const,
  );
  if (cells.length > 0) await log.rewrite?.({ table, values }, Object.fromEntries(cells));
}

function timesOf({ table, values }: StoredRow, writtenMs: number, earlier?: ClaimRow): readonly ClaimTime[] {
  return Object.entries(values).flatMap(([column, cell]) =>
    table.primaryKey.includes(column)
      ? []
      : timesIn(cell ?? "", writtenMs).map(
          (time) =>
            earlier?.times.find((one) => one.column === column && one.text === time.text) ?? {
              ...time,
              column,
              writtenMs,
            },
        ),
  );
}
