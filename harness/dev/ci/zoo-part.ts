/**
 * The members of the zoo that the default run of CI may draw. A missed defect gets no retry, so list a member only if
 * its scenario arranges the defect without a lucky race, and a busy machine catches it. The members of one group cost
 * about the same.
 */
import { drawn } from "./part.ts";

interface Group {
  /** How many of them a run has. */
  readonly count: number;
  readonly ids: readonly string[];
}

/** The seed of their runs. The seed of CI only draws the members. */
export const STABLE_SEED = 1;

export const STABLE_TARGETS: readonly Group[] = [
  // Without a fault in a request.
  {
    count: 2,
    ids: [
      "amount-rounded",
      "collation-folds-keys",
      "inbox-forgets-early",
      "inbox-shared-by-endpoints",
      "insert-ignore-truncates",
      "internal-header-obeyed",
    ],
  },
  // With faults in processes and stores.
  {
    count: 2,
    ids: [
      "acknowledged-before-commit",
      "cache-decides",
      "claim-not-durable",
      "claim-without-lease",
      "complete-without-condition",
      "expiry-in-second-step",
    ],
  },
  // With a processor.
  { count: 1, ids: ["blind-takeover", "decline-retried", "disconnect-releases-key", "fresh-downstream-key"] },
];

export const STABLE_CLIENTS: readonly Group[] = [
  { count: 1, ids: ["correct-javascript", "correct-python"] },
  { count: 4, ids: ["no-key", "key-per-attempt", "key-in-memory", "constant-key", "body-changes"] },
];

export function partOf(groups: readonly Group[], seed: number): readonly string[] {
  return groups.flatMap(({ ids, count }) => drawn(ids, count, seed));
}
