/** The writes of a footprint that follow the response. */
import type { Tally } from "../../model/run/tally.ts";
import { baseNameOf, lineFor, type TableRules, writeOf } from "../../model/run/writes.ts";
import { amountOf } from "./measures.ts";
import type { Part } from "./roles.ts";
import type { WrittenUse } from "./written-uses.ts";

/** A query may read a row that a job inserts, or select the rows that a job has moved on. */
export function isQueriedLate(part: Part, { writes }: WrittenUse, { queried }: TableRules): boolean {
  if (!queried.includes(baseNameOf(part.table))) return false;
  return part.traits.has("late") || (part.traits.has("late-update") && writeOf(part, writes) !== undefined);
}

/** A job updates the row of every sample, such as an order that it marks as paid. The row of this operation still waits. */
export function unfinishedAt(part: Part, use: WrittenUse, rules: TableRules): readonly Tally[] {
  const { finish, role, name } = part;
  const write = writeOf(part, use.writes);
  if (finish === null || write === undefined || !use.isComparable || use.mayHaveFailed) return [];
  if ((role !== "effect" && role !== "query") || amountOf(part, write) !== part.unit || write.deleted) return [];
  const found = write.updates ?? 0;
  // Without a column that shows the state, only a row that was never updated is sure to wait.
  const isOtherState = Object.keys(write.states ?? {}).some((state) => !finish.states.has(state));
  if (found >= finish.updates || (found > 0 && !isOtherState)) return [];
  const what = `the number of updates of its row in ${name}`;
  return [
    {
      ...{ source: "table", site: name, least: 0, most: 0, isProof: true, isMain: false, isLate: true },
      amounts: { what, expected: String(finish.updates), found: String(found) },
      ...(role === "effect" && { permit: lineFor("ignore", rules, name) }),
    },
  ];
}
