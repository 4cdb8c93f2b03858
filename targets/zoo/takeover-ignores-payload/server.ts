/**
 * Defect: a request takes over an abandoned claim before its payload is compared. After a crash, another payload continues
 * the work of the first, and gets a success for a charge of another amount.
 *
 * In the wild: https://github.com/TokenBrice/pharos-watch/pull/449
 *
 * Why it looks right: the check for an old claim comes first, and the comparison after it. Tests try a crash with one
 * payload, and two payloads without a crash.
 */
import { decide } from "../../reference/idempotency/decide.ts";
import type { Steps } from "../../reference/idempotency/steps.ts";
import { takeOver } from "../../reference/idempotency/take-over.ts";
import { serve } from "../../reference/serve.ts";

const REPLACE_HASH =
  "update idempotency_keys set request_hash = $4 where scope = $1 and key = $2 and fencing_token = $3";

const takeOverFirst: Steps["decide"] = (record, requestHash) =>
  record.state === "in_progress" && record.leaseLeftMs <= 0 ? "take-over" : decide(record, requestHash);

const takeOverAnyPayload: Steps["takeOver"] = async (pool, identity, seen, requestHash, durations) => {
  const claim = await takeOver(pool, identity, seen, seen.requestHash, durations);
  if (claim !== null) await pool.query(REPLACE_HASH, [claim.scope, claim.key, claim.fencingToken, requestHash]);
  return claim;
};

await serve({ decide: takeOverFirst, takeOver: takeOverAnyPayload });
