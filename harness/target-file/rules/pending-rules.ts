/** Rules for `pending`. Paths are relative to the operation. */
import { failedStates, linkPlace, pending as schema } from "../../model/target/job.ts";
import { field } from "../../model/target/schema-text.ts";
import type { TargetFile } from "../../model/target/target.ts";
import type { Json } from "../file-value.ts";
import { found, type Mistake } from "../mistake.ts";

export function pendingRules(operation: Json): readonly Mistake[] {
  const { data: pending } = schema.safeParse(operation["pending"]);
  if (pending === undefined) return [];
  const { values, failed } = pending.final;
  const mistakes: Mistake[] = [];
  const add = (path: readonly string[], problem: string): number =>
    mistakes.push({ path: ["pending", ...path], problem });
  const place = linkPlace(pending);
  if ("field" in place && !field.safeParse(place.field).success) {
    add(
      ["follow"],
      `found ${found(pending.follow)}, expected a JSON pointer or a pattern with one group, as in body:/url`,
    );
  }
  for (const state of failed?.filter((one) => !values.includes(one)) ?? []) {
    add(["final", "failed"], `found ${found(state)}, expected only states that \`values\` has too`);
  }
  const done = values.filter((state) => !failedStates(pending.final).includes(state));
  if (done.length === 0)
    add(["final", "values"], "found only states of failure, expected also the state of a job that took effect");
  // Require `failed` if several states look successful. A failed job that is mistaken for a success would be reported
  // as a lost operation.
  if (done.length > 1 && failed === undefined) {
    add(
      ["final", "values"],
      `found ${done.join(" and ")}, expected \`failed\` beside \`values\` to say which states have no effect, or \`failed: []\``,
    );
  }
  return mistakes;
}

/** Adds the `pending` status to the success statuses, because accepting an operation also acknowledges it. */
export function withPendingStatuses(file: TargetFile): TargetFile {
  const operations = Object.entries(file.operations).map(([name, one]) => [
    name,
    one.pending === undefined ? one : { ...one, success: [...new Set([...one.success, one.pending.status])] },
  ]);
  return { ...file, operations: Object.fromEntries(operations) };
}
