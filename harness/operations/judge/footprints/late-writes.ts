/** Judges the writes that an operation makes after its response. */
import type { Tally } from "../../../model/run/tally.ts";
import { baseNameOf, lineFor, type TableRules, writeOf } from "../../../model/run/writes.ts";
import type { Part } from "./roles.ts";
import { amountOf } from "./standard.ts";
import type { WrittenUse } from "./written-uses.ts";

/** Whether a query depends on background work: it reads a table in which a job inserts or updates rows. */
export function isQueriedLate(part: Part, { writes }: WrittenUse, { queried }: TableRules): boolean {
  if (!queried.includes(baseNameOf(part.table))) return false;
  return part.traits.has("late") || (part.traits.has("late-update") && writeOf(part, writes) !== undefined);
}

/**
 * Reports a row that lacks the update which a job or a webhook made for every sample request, such as marking an order
 * as paid.
 */
export function unfinishedAt(part: Part, use: WrittenUse, rules: TableRules): readonly Tally[] {
  const { finish, role, name } = part;
  const write = writeOf(part, use.writes);
  if (finish === null || write === undefined || !use.isComparable || use.mayHaveFailed) return [];
  if ((role !== "effect" && role !== "query") || amountOf(part, write) !== part.unit || write.deleted) return [];
  const found = write.updates ?? 0;
  // Without a status column, only a row that was never updated is certainly unfinished.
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
      // Only a job's update may still come. An acknowledged webhook is not delivered again.
      ...(part.traits.has("late-update") && { isLate: true }),
      amounts: { what, expected: String(finish.updates), found: String(found) },
      ...(role === "effect" && { permit: lineFor("ignore", rules, name) }),
    },
  ];
}

/**
 * Whether the operation's job has made all the writes of a sample's job, so that the service considers the operation
 * done.
 */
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
