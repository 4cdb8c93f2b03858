/**
 * Finds the recorded requests that break one of the target file's `rules`. Of several requests with the same writes, a
 * run tests only the first, so it would miss a later one whose values break a rule.
 */

import type { RunContext } from "../../service/run-context.ts";
import { type Checkpoint, changedRows } from "../play/state/checkpoint.ts";

/** Call the result after each request, with its checkpoints. It resolves to the rules that have begun to return rows. */
export function watchRules({ state: { rules }, signal }: RunContext) {
  let known: readonly string[] = [];
  return async (before: Checkpoint, after: Checkpoint): Promise<readonly string[]> => {
    if (rules === undefined || changedRows(before, after).length === 0) return [];
    // The first play reports a query that fails.
    const broken = await rules.brokenNow(signal).catch(() => []);
    const earlier = known;
    known = broken.map(({ rule }) => rule);
    return known.filter((rule) => !earlier.includes(rule));
  };
}
