/**
 * The members of the zoo that the default run of CI may draw. A missed defect gets no retry, so list a member only if
 * it is caught with every seed, also on a busy machine. The members of one group cost about the same.
 */
import { drawn } from "./part.ts";

interface Group {
  /** How many of them a run has. */
  readonly count: number;
  readonly ids: readonly string[];
}

export const STABLE_TARGETS: readonly Group[] = [
  { count: 4, ids: ["acknowledged-before-commit", "amount-rounded", "blind-takeover", "cache-decides"] },
];

export const STABLE_CLIENTS: readonly Group[] = [
  { count: 1, ids: ["correct-javascript", "correct-python"] },
  { count: 4, ids: ["no-key", "key-per-attempt", "key-in-memory", "constant-key", "body-changes"] },
];

export function partOf(groups: readonly Group[], seed: number): readonly string[] {
  return groups.flatMap(({ ids, count }) => drawn(ids, count, seed));
}
