/**
 * Every margin that a verdict depends on, with its reason. `docs/tolerances.md` is generated from this file, so give each
 * constant one doc comment and put it below a `// Heading`.
 */

// Faults

/** A fault explains errors for this long after it is healed: queues drain and clients reconnect. */
export const AFTERMATH_MS = 2_000;
/** The database may still run the statements of a killed process for this long. */
export const LAST_STATEMENTS_MS = 250;
/** A target may still work on a request for this long after its client has stopped waiting. */
export const UNANSWERED_WORK_MS = 1_000;
/** A scenario is inconclusive if a larger share of its requests gets no response and no fault explains it. */
export const UNANSWERED_SHARE_MAX = 0.05;

// Slow machines

/** No target gives a provider less time than this, so a faster error is not a timeout of that call. */
export const PROCESSOR_PATIENCE_MS = 250;
/** A timeout proves nothing if a request with another key needed at least this long for its response. */
export const SLOW_MS = 1_000;
/** That other request must also have taken this share of the time of the request that timed out. */
export const SLOW_SHARE = 0.25;

// Leases, retention, and clocks

/** The target measures a lease with its own clock, so the lease may end this much later. */
export const LEASE_MARGIN_MS = 1_000;
/** A key may stay unresolved for this long after its lease, because a takeover needs time too. */
export const RESOLVE_MARGIN_MS = 3_000;
/** A request needs this long to reach its key, so clients stop retrying this long before the retention ends. */
export const LOOK_UP_MS = 100;
/** A key may outlive its retention by this much, because the target has its own clock and cleans up at intervals. */
export const AFTER_RETENTION_MS = 250;
/** The libraries of Stripe and Standard Webhooks accept a signature for five minutes. */
export const SIGNATURE_VALID_MS = 300_000;
/** A larger jump of the wall clock makes a failure inconclusive. Time servers correct a clock by less. */
export const CLOCK_SET_MS_MAX = 500;

// Retries

/** A client waits this long between two attempts, unless the response has `Retry-After`. */
export const RETRY_MS = 100;
/** A client obeys `Retry-After` up to this wait, so that a run ends. */
export const RETRY_AFTER_MAX_MS = 5_000;
/** A client retries for this long if no lease is documented and the target file has no `patienceMs`. */
export const PATIENCE_MS = 30_000;
/** A client starts its wait again this often if its own request used up a whole lease. */
export const OWN_TURNS_MAX = 3;
/** `Retry-After` may exceed the lease by this much, because it is rounded up to seconds. */
export const ROUNDING_SECONDS = 1;
/** A key counts as permanently throttled only after this many refusals. Fewer may be bad luck. */
export const THROTTLED_TRIES_MIN = 3;

// Clients under test

/** A timer may end this much too early. A slow machine only makes waits longer. */
export const EARLY_TIMER_MS = 50;
/** After a cut connection, a shorter backoff looks the same as no backoff. */
export const CLEAR_WAIT_MS = 100;
/** A number in a key counts as a timestamp if it is this close to the time of the request. */
export const KEY_AGE_MS_MAX = 3_000;
