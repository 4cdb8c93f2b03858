/**
 * Defect: a takeover starts a new lease but keeps the token. When the old holder resumes, it has the same token as the
 * new one, and completes the operation a second time.
 *
 * In the wild: leases and locks whose value is a constant, a host name, or the key itself. Also an "owner" column that
 * the takeover does not update.
 *
 * Why it looks right: the completion does check the token, and only one of the waiting requests gets the lease. It goes
 * wrong only if the previous holder was slow and not dead.
 */
import { takeOverBy } from "../../reference/idempotency/take-over.ts";
import { serve } from "../../reference/serve.ts";

/** The statement of the reference without a new token. */
const TAKE_OVER = `
  update idempotency_keys
  set request_hash = $4, state = 'in_progress',
    recovery_point = case when state = 'in_progress' then recovery_point else 'claimed' end,
    lease_expires_at = clock_timestamp() + $5 * interval '1 ms',
    expires_at = clock_timestamp() + $6 * interval '1 ms',
    response_status = null, response_headers = null, response_body = null
  where scope = $1 and key = $2 and fencing_token = $3
    and case state
      when 'in_progress' then lease_expires_at <= clock_timestamp() and (recovery_point = 'claimed' or request_hash = $4)
      when 'failed_retryable' then true
      else expires_at <= clock_timestamp()
    end
  returning fencing_token, recovery_point, downstream_key, downstream_outcome`;

await serve({ takeOver: (...seen) => takeOverBy(TAKE_OVER, ...seen) });
