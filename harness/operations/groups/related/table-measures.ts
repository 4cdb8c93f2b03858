/** Measures each trial's effect on the tables: the final state of its own rows, and its increments to shared rows. */

import { grouped } from "../../../core/grouped.ts";
import { isFile } from "../../../model/run/writes.ts";
import type { Trial } from "../../../service/sending/trial.ts";
import { cellsOf } from "../../../service/stores/changes/cell-values.ts";
import { type Commit, isAddedColumn, type RowChange, type Values } from "../../../service/stores/changes/change-log.ts";
import { livesIn } from "../../../service/stores/changes/row-lives.ts";
import { differencesOf } from "../../probes/tables/differences.ts";
import type { BookedChange, Bookings } from "./bookings.ts";
import type { Cell, CellReader } from "./cell-reader.ts";
import { withoutTemporaryFiles } from "./file-changes.ts";
import type { Measures } from "./measures.ts";

/**
 * Returns the columns that all objects overwrite, which cannot be compared. With `countsTaken`, deleting an existing
 * row is an effect even if the row names no object, such as a voucher from a stock.
 */
export function measureTables(
  watch: Bookings,
  measures: Measures,
  readers: ReadonlyMap<Trial, CellReader>,
  countsTaken: boolean,
): readonly string[] {
  const own = (commit: Commit): Commit => ({
    ...commit,
    changes: commit.changes.filter((change) => !watch.ofLaterRuns.has(change)),
  });
  const lives = new Map(watch.commits.flatMap((commits) => [...livesIn(commits.map(own))]));
  const booked = withoutTemporaryFiles(watch.changes(), lives);
  const overwritten = new Set<string>();
  for (const [life, changes] of grouped(booked, ({ change }) => lives.get(change))) {
    const [first] = changes;
    const { trial, change } = first;
    const place = change.table.name;
    const isOwn = changes.every((one) => one.trial === trial || (one.trial === null && one.change.kind === "delete"));
    const reader = trial && readers.get(trial);
    // A row that already existed belongs to an object only if it contains the object's marker or id.
    if (!isOwn || !trial || (change.kind !== "insert" && !first.isNamed)) {
      for (const one of changes) measureSteps(one, measures, overwritten);
      if (countsTaken && trial && change.kind === "delete" && !first.isLate)
        measures.add(trial, { source: "table", kind: "count", place }, -1);
    } else if (reader) {
      const site = { source: "table", place } as const;
      const traits = {
        named: changes.some(({ isNamed }) => isNamed),
        late: first.isLate,
        "message-id": change.table.primaryKey.some((column) => reader.hasType(life?.last?.[column] ?? "")),
        consumed: !first.isLate && changes.some((one) => one.isLate && one.commit !== first.commit),
      };
      if (life?.last) measures.addRow(trial, site, cellsIn(change, life.last, reader), traits);
      else measures.add(trial, { ...site, kind: "count" }, change.kind === "insert" ? null : -1, traits);
    }
  }
  return [...overwritten];
}

function measureSteps(booked: BookedChange, measures: Measures, overwritten: Set<string>): void {
  const { trial, change, commit, isNamed: named, isLate: late } = booked;
  if (trial === null || change.kind === "delete") return;
  const place = change.table.name;
  for (const { column, step } of differencesOf(change, commit.atMs)) {
    if (step !== null) measures.add(trial, { source: "table", kind: "step", place, column }, step, { named, late });
    else if (change.kind === "update") overwritten.add(`${place}.${column}`);
  }
}

function cellsIn({ table }: RowChange, values: Values, reader: CellReader): ReadonlyMap<string, Cell> {
  const cells = [...cellsOf(values)].flatMap(([path, text]) => {
    // Skip the whole text of a file entry. It may contain a time, which differs between trials only sometimes.
    if (text === null || (isFile(table.name) && isAddedColumn(path))) return [];
    const [column = ""] = path.split("/");
    const cell = reader.read(path, text, column in table.references);
    const isSerial = table.primaryKey.join() === column && typeof cell.value === "number";
    // Treat a JSON column that contains a message's id as a stored copy of that message, not as business data.
    const isCopy = path !== column && reader.hasMessageId(values[column] ?? "");
    return [
      [
        path,
        { ...cell, ...((isSerial || isCopy) && { isSubstance: false }), ...(isCopy && { isEnvelope: true }) },
      ] as const,
    ];
  });
  return new Map(cells);
}
