/** Plants a defect for the self-check, by editing the recorded writes of some operations to one table or column. */

import type { Defect } from "../../../model/judging/place.ts";
import { WRONG_AMOUNT_FACTOR } from "../../../model/run/tolerances.ts";
import {
  type Site,
  type Span,
  type TableReading,
  type Untied,
  type Write,
  writeOf,
} from "../../../model/run/writes.ts";
import type { Measure } from "../footprints/measures.ts";
import { stepCountOf } from "../footprints/untied-steps.ts";
import type { WrittenUse } from "../footprints/written-uses.ts";

/** Returns null if the defect does not apply to `site`, or if none of the operations wrote there. */
export function withPlantedWrites(
  reading: TableReading,
  site: Measure,
  defect: Defect,
  uses: readonly WrittenUse[],
): TableReading | null {
  const tied = uses.flatMap(({ reference, writes }) => {
    const planted = withDefect(writes, site, defect);
    return planted ? { references: [reference], writes: planted } : [];
  });
  let untied = reading.untied ?? [];
  for (const use of uses) if (!writeOf(site, use.writes)) untied = withUntiedDefect(untied, site, defect, use);
  if (tied.length === 0 && untied === (reading.untied ?? untied)) return null;
  const hit = new Set(tied.flatMap(({ references }) => references));
  const others = (reading.written ?? []).map((one) => ({
    ...one,
    references: one.references.filter((reference) => !hit.has(reference)),
  }));
  return { ...reading, written: [...others, ...tied], ...(reading.untied && { untied }) };
}

function withDefect(writes: readonly Write[], site: Site, defect: Defect): readonly Write[] | null {
  const write = writeOf(site, writes);
  if (write === undefined) return null;
  const others = writes.filter((one) => one !== write);
  if (defect === "missing") return others;
  if (defect === "second") return [...others, doubled(write)];
  if (write.kind === "sum") return [...others, { ...write, net: write.net * WRONG_AMOUNT_FACTOR }];
  return write.amount === undefined ? null : [...others, { ...write, amount: write.amount * WRONG_AMOUNT_FACTOR }];
}

function doubled(write: Write): Write {
  const { net, commits, deleted, amount, states } = write;
  return {
    ...write,
    net: 2 * net,
    commits: 2 * commits,
    ...(deleted && { deleted: 2 * deleted }),
    ...(amount && { amount: 2 * amount }),
    ...(states && { states: Object.fromEntries(Object.entries(states).map(([state, rows]) => [state, 2 * rows])) }),
  };
}

/**
 * Plants the defect in the first unattributed transaction after the operation began. Prefers the usual amount, to skip
 * a timer's transactions.
 */
function withUntiedDefect(all: readonly Untied[], site: Measure, defect: Defect, use: WrittenUse): readonly Untied[] {
  const from = use.due[0]?.from ?? Infinity;
  const here = all.flatMap((entry) => {
    const write = writeOf(site, entry.writes);
    return write === undefined ? [] : { entry, write };
  });
  const usual = here.filter(({ entry, write }) => stepCountOf(write, [site], entry.isMerged ?? false) !== null);
  let first: { readonly entry: Untied; readonly write: Write; readonly span: Span } | undefined;
  for (const { entry, write } of usual.length > 0 ? usual : here) {
    for (const span of entry.spans)
      if (span.until >= from && span.until < (first?.span.until ?? Infinity)) first = { entry, write, span };
  }
  if (first === undefined) return all;
  const { entry, write, span } = first;
  // A merged change of a sum can cover several operations, so the defect changes only one operation's amount.
  const step = entry.isMerged && write.kind === "sum" ? site.unit : null;
  if (defect === "second") return [...all, { writes: [{ ...write, net: step ?? write.net }], spans: [span] }];
  const writes =
    step !== null && defect === "missing"
      ? entry.writes.map((one) => (one === write ? { ...write, net: write.net - step } : one))
      : withDefect(entry.writes, site, defect);
  if (writes === null) return all;
  const rest = { ...entry, spans: entry.spans.filter((one) => one !== span) };
  return [...all.filter((one) => one !== entry), rest, { ...entry, writes, spans: [span] }];
}
