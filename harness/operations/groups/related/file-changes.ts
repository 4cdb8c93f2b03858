/** Filters the file changes that a group compares, because starts, crashes, and deliveries may all write to files. */

import { faultOf } from "../../../model/run/trial-steps.ts";
import { isFile, isListed } from "../../../model/run/writes.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { cellsOf } from "../../../service/stores/changes/cell-values.ts";
import type { RowChange } from "../../../service/stores/changes/change-log.ts";
import { type Lives, wasPassing } from "../../../service/stores/changes/row-lives.ts";
import { describesRequest } from "../../probes/tables/traits.ts";

interface Booked {
  readonly change: RowChange;
  readonly trial: Trial | null;
  readonly isNamed: boolean;
}

/**
 * Drops request logs and file entries that name no object, unless `counted` (`tables.count`) lists the file. `lost` is
 * `ChangeLog.lost`.
 */
export function withoutLogs<One extends Booked>(
  all: readonly One[],
  counted: readonly string[],
  lost: readonly string[],
): readonly One[] {
  const logs = new Set<string>();
  for (const { change, trial } of all) {
    if (!isFile(change.table.name) || logs.has(change.table.name)) continue;
    const texts = [...cellsOf(change.after ?? {}).values()];
    if (trial?.messages.some(({ request }) => describesRequest(texts, { request }))) logs.add(change.table.name);
  }
  return all.filter(({ change, isNamed }) => {
    const table = change.table.name;
    if (!isFile(table)) return true;
    return !isListed(lost, { table }) && (isListed(counted, { table }) || (isNamed && !logs.has(table)));
  });
}

/**
 * Drops temporary files. A file that appears only in trials with a fault counts as a temporary file left by a crash.
 */
export function withoutTemporaryFiles<One extends Booked>(all: readonly One[], lives: Lives): readonly One[] {
  const lasting = all.filter(({ change }) => !wasPassing(change, lives));
  const usual = new Set(
    lasting.flatMap(({ change, trial }) => (trial && !faultOf(trial.plan) ? change.table.name : [])),
  );
  return lasting.filter(({ change: { table } }) => !isFile(table.name) || usual.has(table.name));
}
