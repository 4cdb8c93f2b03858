/** Texts and tables about the disk space of key records. All report formats share them. */

import { type Table, tableOf } from "../../../report/reporters/table.ts";
import { countOf, NOTHING } from "../../report/load-words.ts";
import type { BenchReport } from "./bench-report.ts";
import type { StorageReport } from "./storage-report.ts";

const UNITS = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
const STEP = 1024;

export function bytesText(bytes: number): string {
  const power = bytes < STEP ? 0 : Math.min(UNITS.length - 1, Math.floor(Math.log(bytes) / Math.log(STEP)));
  const value = bytes / STEP ** power;
  return `${power === 0 ? countOf(Math.round(value)) : value.toFixed(value < 10 ? 2 : 1)} ${UNITS[power]}`;
}

export function recordText({ tables, sizes }: StorageReport): string {
  const measured = sizes
    .map(({ answer, records }) => `${countOf(records)} records with ${answer} responses`)
    .join(", ");
  return `size of one key record, measured by how much ${tables.join(", ")} grew for ${measured}`;
}

/** One sentence for each table of key records, which several routes may share. */
export function diskTexts({ targets, volume }: BenchReport): string[] {
  const texts = targets.flatMap(({ storage }) => {
    const [projection] = storage?.projections ?? [];
    return storage && projection
      ? `${storage.tables.join(" and ")} would take ${bytesText(projection.plateauBytes)}`
      : [];
  });
  return texts.length === 0 ? [] : [`${volumeAndOptionsText(volume)}:`, ...new Set(texts)];
}

export function sizeTable({ sizes }: StorageReport): Table {
  const rows = sizes.map(({ answer, body, row, toast, index }) => {
    const record = row + toast + index;
    return [answer, ...[body, row, toast, index, record].map(bytesText), timesText(record, body)];
  });
  return tableOf(["response", "its body", "row", "TOAST", "indexes", "record", "record / body"], rows);
}

export function volumeText({ perDay, retentionDays }: BenchReport["volume"]): string {
  return `${countOf(Math.round(perDay))} new records per day, kept for ${daysText(retentionDays)}: ${countOf(Math.round(perDay * retentionDays))} records`;
}

/** `volumeText`, with a hint on how to choose a volume if none was given. */
export function volumeAndOptionsText(volume: BenchReport["volume"]): string {
  const options = volume.isAssumed ? " (assumed; set yours with --volume and --retention)" : "";
  return `${volumeText(volume)}${options}`;
}

export function projectionTable({ projections, cycle }: StorageReport): Table {
  const rows = projections.map((one) => [
    one.answer,
    ...[one.perDayBytes, one.tableBytes, one.indexBytes].map(bytesText),
    cycle === null ? NOTHING : bytesText(one.bloatBytes),
    ...[one.plateauBytes, one.naiveBytes].map(bytesText),
    timesText(one.plateauBytes, one.naiveBytes),
  ]);
  return tableOf(["response", "per day", "table", "indexes", "bloat", "total", "bodies only", "total / bodies"], rows);
}

/** With fewer records, the index size is only a rough estimate, because its partly filled last page distorts it. */
const EXACT_RECORDS_MIN = 400;

/** Remarks that explain the tables. */
export function storageRemarks({ tables, parts, sizes, largeLeft, cycle, cycleLeft }: StorageReport): string[] {
  const records = sizes.reduce((sum, size) => sum + size.records, 0);
  return [
    "bodies only: the number of records times the size of a response body",
    ...(records >= EXACT_RECORDS_MIN || sizes.every(({ index }) => index === 0)
      ? []
      : [`only ${records} records were made in time, so the size of the indexes is a rough estimate`]),
    ...(parts <= tables.length
      ? []
      : [`the records were spread over ${parts} partitions, so the size of the indexes is a rough estimate`]),
    ...(largeLeft === null ? [] : [`large responses were not measured: ${largeLeft}`]),
    ...(cycleLeft === null ? [] : [`${cycleLeft}; bloat is left out`]),
    ...(cycle === null
      ? []
      : [
          `after the cleanup the tables kept ${share(cycle.keptShare)} of their size until a vacuum, which the database starts when ${share(cycle.deadShare)} of the rows are dead; filled again after the vacuum, they took ×${cycle.regrowth.toFixed(2)} of their first size`,
        ]),
  ];
}

export function daysText(days: number): string {
  if (days < 1) return `${Number((days * 24).toFixed(2))} h`;
  return `${Number(days.toFixed(2))} day${days === 1 ? "" : "s"}`;
}

function timesText(one: number, other: number): string {
  return other > 0 ? `×${(one / other).toFixed(2)}` : NOTHING;
}

function share(part: number): string {
  return `${Math.round(part * 100)} %`;
}
