/** Every mode of claiming keys and of storing their records, so that the same tests run for all of them. */
import { claimKey } from "../idempotency/claim.ts";
import { cleanUp } from "../idempotency/clean-up.ts";
import { complete } from "../idempotency/complete.ts";
import { oneTransactionSteps } from "../idempotency/one-transaction/steps.ts";
import { release } from "../idempotency/release.ts";
import { takeOver } from "../idempotency/take-over.ts";
import { type PartitionedSteps, partitionedSteps } from "../partitioned-keys/steps.ts";

export interface Store {
  readonly name: string;
  readonly table: string;
  /** A claim is a record with a lease. Otherwise, others see it only after its completion. */
  readonly hasLease: boolean;
  readonly steps: PartitionedSteps;
}

/** The shortest possible period, so that partitions are created and dropped during a test. */
const PERIOD_MS = 1_000;

const cleanUpTable: PartitionedSteps["cleanUp"] = (pool, signal) => cleanUp(pool, { signal });

export const stores: readonly Store[] = [
  {
    name: "the keys in one table",
    table: "idempotency_keys",
    hasLease: true,
    steps: {
      claim: claimKey,
      takeOver,
      complete,
      fail: (pool, claim) => release(pool, claim),
      cleanUp: cleanUpTable,
    },
  },
  {
    name: "the keys in partitions",
    table: "idempotency_keys_by_time",
    hasLease: true,
    steps: partitionedSteps(PERIOD_MS),
  },
  {
    name: "one transaction",
    table: "idempotency_keys",
    hasLease: false,
    steps: { ...oneTransactionSteps, cleanUp: cleanUpTable },
  },
];
