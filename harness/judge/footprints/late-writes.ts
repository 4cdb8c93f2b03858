/** The writes of a footprint that follow the response. */
import type { Tally } from "../../model/run/tally.ts";
import { baseNameOf, lineFor, type TableRules, writeOf } from "../../model/run/writes.ts";
import type { Part } from "./roles.ts";
import { amountOf } from "./standard.ts";
import type { WrittenUse } from "./written-uses.ts";

/** A query may read a row that a job inserts, or select the rows that a job has moved on. */
export function isQueriedLate(part: Part, { writes }: WrittenUse, { queried }: TableRules): boolean {
  if (!queried.includes(baseNameOf(part.table))) return false;
  return part.traits.has("late") || (part.traits.has("late-update") && writeOf(part, writes) !== undefined);
}

/** A job or a webhook updates the row of every sample, such as an order that it marks as paid. The row of this operation still waits. */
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
      source: "table",
      site: name,
      least: 0,
      most: 0,
      isProof: true,
      isMain: false,
      // A webhook that was acknowledged does not come back.
      ...(part.traits.has("late-update") && { isLate: true }),
      amounts: { what, expected: String(finish.updates), found: String(found) },
      ...(role === "effect" && { permit: lineFor("ignore", rules, name) }),
    },
  ];
}

/** Its job has written all that the job of a sample writes, so the service holds the operation to be done. */
export function looksFinished(parts: readonly Part[], { writes }: WrittenUse): boolean {
  const ofJob = parts.filter(
    ({ role, finish, traits, isOptional }) =>
      (role === "effect" || role === "query") &&
      !isOptional &&
      ((finish !== null && traits.has("late-update")) || traits.has("late")),
  );
  return (
    ofJob.length > 0 &&
    ofJob.every((part) => {
      const write = writeOf(part, writes);
      const states = Object.keys(write?.states ?? {});
      const isFinished = (write?.updates ?? 0) > 0 && states.every((state) => part.finish?.states.has(state));
      return amountOf(part, write) === part.unit && (part.finish === null || isFinished);
    })
  );
}
