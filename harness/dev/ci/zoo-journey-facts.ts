/** What the zoo's targets need as journeys, how they must fail, and why some are left out. */

/** These defects break only a contract, so their journeys keep it. All others run without one. */
export const NEED_CONTRACT: readonly string[] = [
  "amount-rounded",
  "blind-takeover",
  "collation-folds-keys",
  "decline-retried",
  "disconnect-releases-key",
  "internal-header-obeyed",
  "invalid-requests-collide",
  "lease-on-app-clock",
  "long-answer-cut",
  "original-headers-lost",
  "state-checked-before-key",
];

/** The occasion or the harm that a failure must name, so that a target fails for its own defect. */
export const SYMPTOMS: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /race/,
    [
      "check-then-act",
      "lock-without-second-look",
      "snapshot-hides-winner",
      "affected-rows-misread",
      "effect-before-inbox",
      "check-then-pay",
      "runs-overlap",
      "last-seat-sold-twice",
    ],
  ],
  [
    /lease expires/,
    [
      "complete-without-condition",
      "lease-shorter-than-work",
      "takeover-without-fencing",
      "release-by-anyone",
      "token-restarts-after-release",
    ],
  ],
  [
    /database error|crash/,
    [
      "marked-before-done",
      "run-repeats-after-crash",
      "paid-before-payment",
      "acknowledged-before-commit",
      "balance-outside-commit",
      "payment-without-order",
    ],
  ],
  [/repeat/, ["total-applied-twice"]],
  [/late repeat/, ["inbox-forgets-early"]],
  [/its job pauses/, ["reconciler-completes-anyway"]],
  [/own rate limit/, ["rate-limit-stored"]],
  [/comes early/, ["webhook-before-commit", "webhook-echoes-call"]],
  [/after a later event/, ["stale-event-wins"]],
  [/evicted/, ["cache-decides"]],
  [/crash of the database/, ["claim-not-durable"]],
  [/lost reply/, ["redis-write-resent"]],
  [/every retry is refused after a crash/, ["takeover-only-once"]],
  [/another \w+|other request/, ["takeover-ignores-payload"]],
  [/long key/, ["insert-ignore-truncates"]],
  [/stays in progress/, ["validation-error-blocks-key"]],
  [/suffix/, ["key-suffix-collides"]],
  [/second credential/, ["scope-by-token"]],
  [/another object/, ["scope-without-resource"]],
  [/different keys/, ["provider-key-from-payment"]],
  [/paid-in-full/, ["payment-drops-cents"]],
];

/** Why a quick run of a journey does not show each of the other defects. */
export const NOT_AS_JOURNEYS: Readonly<Record<string, string>> = {
  "busy-store-skips-key": "it needs a load",
  "lease-ends-in-pool-queue": "it needs a load",
  "inbox-shared-by-endpoints": "it needs one event at two endpoints, and then the test itself loses the effect",
  "poison-blocks-queue": "its messages come from a queue, and a test sends only HTTP",
  "consumer-without-inbox": "a run cannot restore Kafka",
  "resharded-between-retries": "a journey deploys no other version",
  "outbox-per-delivery": "its relay sends nothing, so the run is inconclusive and asks for the receiver",
  "return-races-webhook": "its return page needs a paid checkout, and only operations simulate a customer who pays",
  "two-events-two-credits": "a test that sends both events gets both credits, so only an owner's rule shows the defect",
};
