/**
 * The zoo targets and clients from which the default CI run chooses. CI does not retry a missed defect. So list a
 * member only if its scenario triggers the defect without a lucky race, even on a busy machine. The members of one
 * group take about the same time.
 */
import { drawn } from "./part.ts";

export interface Group {
  /** How many of the `ids` one CI run chooses. */
  readonly count: number;
  readonly ids: readonly string[];
}

/** The seed for the runs of the chosen members. The CI seed only chooses the members. */
export const STABLE_SEED = 1;

export const STABLE_TARGETS: readonly Group[] = [
  // These defects need no fault during a request.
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
  // These defects need a fault in a process or a store.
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
  // These targets call a payment processor.
  { count: 1, ids: ["blind-takeover", "decline-retried", "disconnect-releases-key", "fresh-downstream-key"] },
];

export const STABLE_CLIENTS: readonly Group[] = [
  { count: 1, ids: ["correct-javascript", "correct-python"] },
  { count: 4, ids: ["no-key", "key-per-attempt", "key-in-memory", "constant-key", "body-changes"] },
];

/** These targets fail a `--quick` run of their journey. `zoo-journey-facts.ts` says why the others are missing. */
export const BROKEN_JOURNEYS: readonly Group[] = [
  // A repeat or a controlled race finds these defects.
  {
    count: 2,
    ids: [
      "check-then-act",
      "lock-without-second-look",
      "mail-on-replay",
      "no-fingerprint",
      "receipt-appended-again",
      "region-decides",
      "scope-without-caller",
      "snapshot-hides-winner",
      "total-per-delivery",
    ],
  },
  // A fault or a contract check finds these defects.
  {
    count: 1,
    ids: [
      "expiry-in-second-step",
      "original-headers-lost",
      "provider-key-per-attempt",
      "record-outside-transaction",
      "refund-key-per-attempt",
      "refund-not-retried",
      "release-on-timeout",
      "second-database-skipped",
      "statement-retried-alone",
      "success-forgotten",
      "takeover-only-once",
      "throttle-taken-for-decline",
      "token-restarts-after-release",
      "validation-error-blocks-key",
    ],
  },
  // These targets are slower, so only `.ci/run all` runs them.
  {
    count: 0,
    ids: [
      "acknowledged-before-commit",
      "affected-rows-misread",
      "amount-rounded",
      "balance-outside-commit",
      "blind-takeover",
      "cache-decides",
      "check-then-pay",
      "claim-lasts-a-day",
      "claim-not-durable",
      "claim-without-lease",
      "cleanup-deletes-live-claim",
      "collation-folds-keys",
      "complete-without-condition",
      "decline-retried",
      "disconnect-releases-key",
      "effect-before-inbox",
      "failed-key-taken-twice",
      "fresh-downstream-key",
      "inbox-forgets-early",
      "insert-ignore-truncates",
      "internal-header-obeyed",
      "invalid-requests-collide",
      "job-done-before-work",
      "job-outside-commit",
      "job-repeats-steps",
      "key-ends-with-job",
      "key-suffix-collides",
      "last-seat-sold-twice",
      "lease-on-app-clock",
      "lease-shorter-than-work",
      "long-answer-cut",
      "marked-before-done",
      "paid-before-payment",
      "payment-drops-cents",
      "payment-without-order",
      "process-local-store",
      "provider-key-from-payment",
      "rate-limit-stored",
      "reconciler-completes-anyway",
      "reconciler-guesses",
      "redis-write-resent",
      "refused-buyer-pays",
      "rejection-overwrites-record",
      "release-by-anyone",
      "run-repeats-after-crash",
      "runs-overlap",
      "scope-by-token",
      "scope-without-resource",
      "server-error-stored",
      "stale-event-wins",
      "state-checked-before-key",
      "takeover-ignores-payload",
      "takeover-without-fencing",
      "total-applied-twice",
      "webhook-before-commit",
      "webhook-echoes-call",
    ],
  },
];

export const CORRECT_JOURNEYS: readonly Group[] = [{ count: 1, ids: ["reference", "insert-and-catch"] }];

export function partOf(groups: readonly Group[], seed: number): readonly string[] {
  return groups.flatMap(({ ids, count }) => drawn(ids, count, seed));
}
