/**
 * Defect: a request that takes over an expired lease starts the operation again. It ignores the recovery point, and
 * calls the processor without asking whether the last holder has already charged.
 *
 * In the wild: every lock with an expiry. The next holder runs the handler from its first line, because a lock does not
 * know how far the work has come.
 *
 * Why it looks right: the last holder is dead, and another request must do its work. The ledger is safe, because its
 * row commits with the record. But the charge was made outside, before the crash.
 */
import type { Steps } from "../../reference/idempotency/steps.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";
import { serve } from "../../reference/serve.ts";

const takeOverAndBegin: Steps["takeOver"] = async (...seen) => {
  const claim = await takeOver(...seen);
  return claim === null ? null : { ...claim, progress: { point: "claimed" } };
};

await serve({ takeOver: takeOverAndBegin });
