/**
 * Defect: the claim is a lock that expires before slow work is done, and nothing else protects the key. A slow handler
 * loses the lock, the retry gets it, and both execute.
 *
 * In the wild: `SET key value NX EX 30` around a handler that sometimes takes 40 seconds. The expiry fits the usual
 * duration. The handler neither renews the lock nor checks at the end whether it still has it.
 *
 * Why it looks right: the lock excludes all others for as long as the work usually takes, and is released when its
 * holder dies. In every test the handler is faster.
 */
import { claimKey } from "../../reference/idempotency/claim.ts";
import type { Durations } from "../../reference/idempotency/record.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";
import { serve } from "../../reference/serve.ts";
import { completeAnyway } from "../complete-without-condition/complete-anyway.ts";

/** Usual work takes 20 ms, and slow work 250 ms. */
const LOCK_MS = 240;

function withShortLease(durations: Durations): Durations {
  return { ...durations, leaseMs: LOCK_MS };
}

await serve({
  claim: (pool, identity, requestHash, durations) => claimKey(pool, identity, requestHash, withShortLease(durations)),
  takeOver: (pool, identity, seen, requestHash, durations) =>
    takeOver(pool, identity, seen, requestHash, withShortLease(durations)),
  complete: completeAnyway,
});
