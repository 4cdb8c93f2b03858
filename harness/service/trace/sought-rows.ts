/** Tells reads with the same SQL apart by their values, which a history does not keep. */
import type { StateChange } from "../../model/run/state-changes.ts";
import { columnsEqualIn, whereClauseOf } from "../../model/text/sql.ts";
import type { Heard } from "./heard.ts";

/** Marks a read that looks for a row that `changes` inserts: its `where` compares columns with that row's values. */
export function withSoughtRow(heard: Heard, changes: readonly StateChange[]): Heard {
  const { step } = heard;
  if (step.type !== "statement" || step.kind !== "read") return heard;
  const values = heard.values.replace(/\$\d+/g, "");
  const columns = columnsEqualIn(whereClauseOf(step.text));
  const isSought = ({ kind, place, cells }: StateChange): boolean => {
    const tested = kind === "insert" && step.reads.includes(place) ? columns.flatMap((name) => cells[name] ?? []) : [];
    return tested.length > 0 && tested.every((value) => values.includes(value));
  };
  return changes.some(isSought) ? { ...heard, step: { ...step, seeksNewRow: true } } : heard;
}
