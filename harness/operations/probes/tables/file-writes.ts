/**
 * Filters the file changes of a sample request. Files need their own rules, because they have no transactions and
 * include temporary files and logs.
 */
import { grouped } from "../../../core/grouped.ts";
import { isFile } from "../../../model/run/writes.ts";
import { cellsOf } from "../../../service/stores/changes/cell-values.ts";
import { type Lives, wasPassing } from "../../../service/stores/changes/row-lives.ts";
import type { SeenSample } from "./samples.ts";
import { describesRequest } from "./traits.ts";

/**
 * If some entries of a file name the sample, only those count, because no transaction ties the others to an operation.
 * In a request log all entries count, and lines after the response do not indicate a background job.
 */
export function withCountedFiles(sample: SeenSample, lives: Lives): SeenSample {
  const lasting = sample.changes.filter(({ change }) => !wasPassing(change, lives));
  const byTable = grouped(lasting, ({ change }) => change.table.name);
  const changes = lasting.flatMap((one) => {
    const { name } = one.change.table;
    if (!isFile(name)) return one;
    const same = byTable.get(name) ?? [one];
    const isLog = same.some(({ change }) =>
      describesRequest([...cellsOf(change.after ?? {}).values()], sample.attempt),
    );
    if (isLog) return { ...one, isLate: false };
    return one.isUntied && same.some(({ isUntied }) => !isUntied) ? [] : one;
  });
  return { ...sample, changes };
}
