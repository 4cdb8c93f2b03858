/**
 * Defect: when too many requests wait for the key store, a request goes on without its key. That is the moment at which
 * clients time out and retry, so the retries execute again.
 *
 * In the wild: a middleware that "fails open" when its store is slow or a circuit breaker has opened.
 *
 * Why it looks right: a helper such as a cache must not take the service down with it. No test has so many requests.
 */
import { claimKey } from "../../reference/idempotency/claim.ts";
import { complete, inTransaction } from "../../reference/idempotency/complete.ts";
import { serve } from "../../reference/serve.ts";
import { slowly } from "../lease-ends-in-pool-queue/slow-ledger.ts";

const WAITING_MAX = 100;
/** No record has this token. */
const WITHOUT_KEY = "0";

await serve({
  claim: async (pool, identity, requestHash, durations) =>
    pool.waitingCount > WAITING_MAX
      ? { won: true, claim: { ...identity, fencingToken: WITHOUT_KEY } }
      : claimKey(pool, identity, requestHash, durations),
  complete: (pool, claim, effect) =>
    claim.fencingToken === WITHOUT_KEY ? inTransaction(pool, slowly(effect)) : complete(pool, claim, slowly(effect)),
});
