/**
 * Describes the writes that followed the responses of the sample requests. The final read waits until such writes have
 * stopped.
 */

import { grouped } from "../../../core/grouped.ts";
import { LATE_UPDATES_MAX } from "../../../model/run/tolerances.ts";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";
import type { Lives } from "../../../service/stores/changes/row-lives.ts";
import type { SeenSample } from "./samples.ts";

export interface Lateness {
  readonly ms: number;
  /** The kinds of late write, from `kindOfWork`. */
  readonly kinds: ReadonlySet<string>;
  /** For each late kind, the kind of the first write of the same operation. */
  readonly causes: ReadonlyMap<string, string>;
}

/** Builds a key that groups similar changes: the table's name and the updated columns. */
export function kindOfWork({ table, before, after }: RowChange): string {
  const columns =
    before === null ? [] : Object.keys(after ?? {}).filter((column) => after?.[column] !== before[column]);
  return [table.name, ...columns].join("\0");
}

export function tableOfWork(kind: string): string {
  return kind.split("\0")[0] ?? kind;
}

/** `timers` is the result of `timersOf`. */
export function latenessOf(samples: readonly SeenSample[], lives: Lives, timers: ReadonlySet<string>): Lateness {
  const late = samples.flatMap((sample) => {
    const changes = sample.changes.filter(({ change, isUntied }) => change.kind !== "delete" && !isUntied);
    const from = (changes.findLast(({ isLate }) => !isLate) ?? changes[0])?.commit.atMs ?? 0;
    const [cause = ""] = changes.flatMap(({ isLate, change }) => (isLate ? [] : kindOfWork(change)));
    return changes.flatMap(({ isLate, change, commit }) => {
      const kind = kindOfWork(change);
      if (change.table.isTemporary || (change.kind === "update" && timers.has(kind))) return [];
      const same = isLate ? grouped(lives.get(change)?.changes ?? [], kindOfWork).get(kind) : undefined;
      return same !== undefined && same.length <= LATE_UPDATES_MAX ? { ms: commit.atMs - from, kind, cause } : [];
    });
  });
  const causes = new Map(late.map(({ kind, cause }) => [kind, cause]));
  return { ms: Math.max(0, ...late.map(({ ms }) => ms)), kinds: new Set(causes.keys()), causes };
}
