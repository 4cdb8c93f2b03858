/**
 * The kinds of write that the operations of a load make, including their handlers and jobs. They are taken from the
 * samples.
 */
import { firstOfEach, grouped } from "../core/grouped.ts";
import type { WriteKind } from "../model/run/controls.ts";
import { isPattern } from "../model/run/writes.ts";
import { kindOfWork } from "../operations/probes/tables/lateness.ts";
import type { SampleChange, SeenSample } from "../operations/probes/tables/samples.ts";
import { MESSAGE_TABLE } from "../service/stores/changes/change-log.ts";

export interface SampledWrite extends WriteKind {
  /** How many times one operation makes this kind of write. */
  readonly count: number;
  /** True if the write happens after the response. */
  readonly isOfJob: boolean;
}

/** The kinds of write that occur in most samples of an operation. Deletes are left out, as in a run. */
export function writeKindsOf(samples: readonly SeenSample[]): readonly SampledWrite[] {
  const once = samples.filter(({ kind }) => kind === "once");
  const usual = [...grouped(once, ({ attempt }) => attempt.endpoint).values()].flatMap((own) =>
    [...grouped(own.flatMap(writesOf), writeText).values()].flatMap((same) =>
      2 * same.length > own.length ? { ...same[0], isOfJob: same.some(({ isOfJob }) => isOfJob) } : [],
    ),
  );
  return firstOfEach(usual, (one) => `${one.isOfJob} ${writeText(one)}`);
}

/** Describes a kind of write, such as "an update of orders (status)". */
export function writeText({ table, columns, isCommit }: WriteKind): string {
  const changed = columns?.length ? ` (${columns.join(", ")})` : "";
  return `${isCommit ? "the commit after " : ""}${columns === null ? "an insert into" : "an update of"} ${table}${changed}`;
}

/** Lists each kind of write once. A commit is listed only after several writes, because otherwise it adds nothing. */
function writesOf({ changes }: SeenSample): readonly SampledWrite[] {
  const isOfDatabase = (table: string): boolean => !table.startsWith(MESSAGE_TABLE) && !isPattern(table);
  const written = changes.filter(({ change }) => change.kind !== "delete" && isOfDatabase(change.table.name));
  const lasts = [...grouped(written, ({ commit }) => commit)].flatMap(([{ isMerged }, own]) =>
    isMerged || own.length === 1 ? [] : own.slice(-1),
  );
  const all = [...written.map((one) => writeOf(one, false)), ...lasts.map((one) => writeOf(one, true))];
  return [...grouped(all, writeText).values()].map((same) => ({
    ...same[0],
    count: same.length,
    isOfJob: same.every(({ isOfJob }) => isOfJob),
  }));
}

function writeOf({ change, isLate }: SampleChange, isCommit: boolean): SampledWrite {
  const [table = "", ...columns] = kindOfWork(change).split("\0");
  return { table, columns: change.kind === "insert" ? null : columns, isCommit, count: 1, isOfJob: isLate };
}
