/**
 * Every margin that a verdict depends on, with its reason. `harness/operations/judge/TOLERANCES.md` is generated from this file, so give each
 * constant one doc comment and put it below a `// Heading`.
 */

// Faults

/**
 * Errors are still attributed to a fault for this long after it is healed, because queues must drain and clients must
 * reconnect.
 */
export const AFTERMATH_MS = 2_000;
/** The database may still run the statements of a killed process for this long. */
export const LAST_STATEMENTS_MS = 250;
/** A target may still work on a request for this long after its client has stopped waiting. */
export const UNANSWERED_WORK_MS = 1_000;
/** A scenario is inconclusive if a larger share of its requests gets no response and no fault explains it. */
export const UNANSWERED_SHARE_MAX = 0.05;

// Recovery

/** A replica has this long to reconnect after a fault. A larger `patienceMs` in the target file replaces it. */
export const RECOVERY_MS = 15_000;
/** After its connections were cut, a replica has recovered when this many fresh operations succeed in a row. */
export const RECOVERED_STREAK = 12;
/** Each failure raises the number of consecutive successes that a recovery needs, up to this limit. */
export const RECOVERED_STREAK_MAX = 60;
/**
 * This many failures after the recovery deadline prove a defect. Fewer may come from dead connections that a pool
 * rarely uses.
 */
export const LATE_FAILURES_MIN = 4;
/** A pool may keep a cut connection for this long. Ten minutes is a long idle timeout for a pool. */
export const DEAD_CONNECTION_MS = 600_000;
/**
 * The assumed number of connections per replica if no store proxy counted them. Default pools are
 * smaller.
 */
export const UNCOUNTED_CONNECTIONS = 20;

// Limits of injected faults

/**
 * A paused process resumes after this time plus `FREEZE_LEASES` leases. It resumes earlier if one lock has blocked
 * other requests for a lease plus `RESOLVE_MARGIN_MS`.
 */
export const FREEZE_MS = 25_000;
/**
 * The number of leases added to `FREEZE_MS`: one for the lease to expire, one for clients to retry, and one for the
 * takeover.
 */
export const FREEZE_LEASES = 3;
/**
 * To make a request fail, a fault keeps refusing its statement for up to this long, because the service may retry the
 * statement.
 */
export const REFUSING_MS = 1_000;
/**
 * A fault refuses at most this many of the service's own retries of a statement. That is enough to fail a service that
 * retries only a few times.
 */
export const REFUSED_RETRIES_MAX = 5;

// Slow machines

/** The machine counts as overloaded at this many runnable threads per core. Only Linux reports that number. */
export const BUSY_THREADS_PER_CORE = 3;
/** The machine also lacks CPU while a timer of Idemproof is this late. */
export const BUSY_LAG_MS = 100;
/**
 * A timer that is this late means that the machine stalled. A stall explains a timeout if it took `SLOW_SHARE` of the
 * request's time.
 */
export const STALL_MS = 1_000;
/**
 * An error is attributed to an overloaded machine only if CPU was short for this fraction of the request's duration.
 */
export const BUSY_SHARE = 0.5;
/**
 * A busy machine explains no error that came faster than this. Services rarely set a shorter pool or statement timeout.
 */
export const OWN_TIMEOUT_MS = 500;
/**
 * A scenario is inconclusive if the errors attributed to a slow machine exceed both this count and
 * `SLOW_ERRORS_SHARE_MAX`.
 */
export const SLOW_ERRORS_MAX = 10;
/** The limit of `SLOW_ERRORS_MAX` as a share of the scenario's requests, for large scenarios. */
export const SLOW_ERRORS_SHARE_MAX = 0.1;
/**
 * The shortest timeout that a service is assumed to set for a provider call. A faster error is not a timeout of that
 * call.
 */
export const PROCESSOR_PATIENCE_MS = 250;
/** A timeout is attributed to general slowness if a request with another key also took at least this long. */
export const SLOW_MS = 1_000;
/** To excuse a timeout, the slow request with another key must also take this share of the timed-out request's time. */
export const SLOW_SHARE = 0.25;
/**
 * The slow request must start at most one period of this length before the timeout, or after the timeouts that overlap
 * it.
 */
export const SLOW_PERIOD_MS = 10_000;

// Repeats

/**
 * A scenario is repeated at most this often. A second or later repeat happens only if the machine lacked CPU during the
 * previous one.
 */
export const REPEATS_MAX = 3;
/**
 * The first repeat of a scenario multiplies the request timeout and the wait for a fault by this factor. The second
 * uses twice this factor, and so on.
 */
export const REPEAT_STRETCH = 2;
/** A repeated scenario pauses the statement of a slow request this much longer, but for at most half of the lease. */
export const REPEAT_HOLD_MS = 500;
/** No new repeat starts once all repeats together have taken longer than both this time and the original run. */
export const REPEATS_MS = 120_000;

// Leases, retention, and clocks

/** The service measures a lease with its own clock, so the lease may end this much later. */
export const LEASE_MARGIN_MS = 1_000;
/** A key may stay unresolved for this long after its lease, because a takeover needs time too. */
export const RESOLVE_MARGIN_MS = 3_000;
/**
 * The time that a request needs until the service looks up its key. Clients stop retrying this long before the key's
 * retention ends.
 */
export const LOOK_UP_MS = 100;
/** A key may outlive its retention by this much, because the service has its own clock and cleans up at intervals. */
export const AFTER_RETENTION_MS = 250;
/**
 * The final share of the retention, limited to `UNANSWERED_WORK_MS`. A request that ends there without a response may
 * have reached its key after the key expired.
 */
export const RETENTION_END_SHARE = 0.25;
/** The libraries of Stripe and Standard Webhooks accept a signature for five minutes. */
export const SIGNATURE_VALID_MS = 300_000;
/**
 * A larger jump of the wall clock makes a failure inconclusive. Normal time synchronisation makes smaller adjustments.
 */
export const CLOCK_SET_MS_MAX = 500;

// Retries

/** A client waits this long between two attempts, unless the response has `Retry-After`. */
export const RETRY_MS = 100;
/** The longest `Retry-After` wait that a client obeys. The limit ensures that the run ends. */
export const RETRY_AFTER_MAX_MS = 5_000;
/** A client retries for this long if no lease is documented and the target file has no `patienceMs`. */
export const PATIENCE_MS = 30_000;
/**
 * A key that is locked for longer counts as blocked, because no client retries that long. `contract.leaseMs` or
 * `patienceMs` overrides this limit.
 */
export const CLAIM_MS_MAX = 600_000;
/**
 * A key counts as permanently failing only after this many consecutive server errors, and only if a new key succeeded.
 */
export const FAILED_TRIES_MIN = 4;
/** How often a client may restart its retry deadline because its own request took a whole lease. */
export const OWN_TURNS_MAX = 3;
/** `Retry-After` may exceed the lease by this much, because it is rounded up to seconds. */
export const ROUNDING_SECONDS = 1;
/** A key counts as permanently throttled only after this many refusals. Fewer may be bad luck. */
export const THROTTLED_TRIES_MIN = 3;

// Late effects

/**
 * Up to this many calls to one route may be a heartbeat, even if they match no operation and outnumber the operations.
 */
export const BACKGROUND_CALLS_MAX = 100;
/** A question about unattributed calls suggests at most this many request fields to put a marker in. */
export const MARKER_CHOICES_MAX = 3;
/** The longest text to suggest for a marker. A longer one would not fit in the suggested line. */
export const MARKED_TEXT_CHARACTERS_MAX = 80;
/** An effect may be written this long after its response. */
export const EFFECT_WITHIN_MS = 3_000;
/** A handler may write its log entry this long after responding to a sample request. */
export const LOG_WITHIN_MS = 10;
/** The effects count as stable when two snapshots taken this far apart are equal. */
export const QUIET_READINGS_MS = 250;
/** The timeout for the query of a user-defined rule. */
export const RULE_QUERY_MS = 10_000;
/** A worker has this long to catch up with the jobs of a run. */
export const WORKER_BACKLOG_MS = 60_000;
/**
 * Work may continue for this long after its scenario ends: a handler may still run, or another process may finish a
 * failed request.
 */
export const AFTER_SCENARIO_MICROS = 2_000_000;
/** A call within this time after a failed call does not count as a retry. */
export const SAME_TRY_MICROS = 200_000;
/**
 * A run waits for background updates only if they change a row at most this often. More frequent ones may never stop,
 * as in a row that all operations share.
 */
export const LATE_UPDATES_MAX = 2;
/** Background updates count as finished after an idle time of this many times the longest gap between them. */
export const PAUSES_TO_END = 3;

// What a run learns

/** A row may seem this much older than the operation that wrote it, because a database's clock is known only roughly. */
export const CLOCK_MARGIN_MS = 50;
/**
 * The number of fault-free sample requests needed to learn what an operation writes. A single sample could be atypical.
 */
export const CLEAN_SAMPLES_MIN = 2;
/** This many changes during the sample requests are attributed to the requests. A timer rarely fires that often. */
export const STRAY_CHANGES_MIN = 4;
/** A column with more distinct values in a run is not a status column. */
export const STATE_VALUES_MAX = 8;
/** A column that changes more often in one row is not a status column. */
export const STATE_CHANGES_MAX = 3;
/**
 * A timestamp that moves by more was extended, such as the end of a subscription. A smaller move only tracks the
 * current time.
 */
export const EXTENSION_MS_MIN = 3_600_000;
/** A number in a column or a key counts as a timestamp only if it is this close to the current time. */
export const TIMESTAMP_WITHIN_MS = 86_400_000;
/**
 * The minimum length at which a stored text counts as part of an idempotency key. A shorter text can match by chance.
 */
export const KEY_PART_MIN = 8;
/**
 * The number of keys per scenario that are sampled to find the response field with the result's id. A load test has
 * millions of keys.
 */
export const RESULT_SAMPLES_MAX = 200;
/**
 * A field that is not named like an id proves a second result only with this many values. A status may change once
 * during a burst.
 */
export const UNNAMED_ID_VALUES_MIN = 3;

// Floating-point numbers

/**
 * The relative tolerance for comparing sums of written amounts. Floating-point sums depend on the order of addition.
 */
export const SUM_TOLERANCE = 1e-6;
/** A write is proportional to a number in the request if their scale factors differ by less than this share. */
export const SCALE_TOLERANCE = 1e-7;
/**
 * If a sum grows by a number from the request, that number counts as an amount from this value on. A counter may match
 * a smaller one by chance.
 */
export const AMOUNT_MIN = 10;
/** The relative tolerance for comparing two values of `totals`. */
export const TOTAL_TOLERANCE = 1e-9;
/** A computed total is rounded to this many digits. A double has 15, and the arithmetic adds noise. */
export const TOTAL_DIGITS = 12;
/** The sum of a column's increments is rounded to this many digits, which removes floating-point noise. */
export const STEP_DIGITS = 10;

// Loads

/** A load test keeps each time window for at least this long, to wait for its late effects. */
export const WINDOW_KEPT_MICROS = 30_000_000;
/** Late changes and calls are attributed to a time window for this long. */
export const WATCHED_MICROS = 15_000_000;
/** Replaces `WATCHED_MICROS` if the service may still work on the window's operations, or if a write is missing. */
export const WATCHED_UNFINISHED_MICROS = 120_000_000;
/** A change is attributed this long after its commit, so that the response with its row's id has arrived. */
export const BOOKING_LAG_MICROS = 3_000_000;
/** Unattributed activity that continues for longer than this after the load counts as a background job. */
export const RESTLESS_MS = 15_000;
/** After a load, the service must be idle for this many times the delay of the sample requests' background work. */
export const LATE_QUIET_FACTOR = 1.5;
/** The upper limit for the required idle time after a load. */
export const LATE_QUIET_MS_MAX = 6_000;
/** The clocks of two threads differ by at most this much. */
export const THREAD_CLOCK_MICROS = 3_000;
/** `Date.now()` truncates to milliseconds, both for the start of the load and for a commit. */
export const COMMIT_CLOCK_MS = 1;

// Generated sequences

/** `fuzz` is inconclusive with fewer sequences, because they would leave out whole kinds of steps. */
export const SEQUENCES_MIN = 40;

// Clients under test

/**
 * A client's timer may fire this much too early. A slow machine needs no extra margin, because it can only lengthen
 * waits.
 */
export const EARLY_TIMER_MS = 50;
/** The shortest backoff that can be detected after a lost connection. A shorter wait looks like an immediate retry. */
export const CLEAR_WAIT_MS = 100;
/** A number in a key counts as a timestamp if it is this close to the time of the request. */
export const KEY_AGE_MS_MAX = 3_000;
/** The minimum number of random bits in a key. Even with 30 bits, 40,000 keys probably contain a collision. */
export const RANDOM_BITS_MIN = 30;
/**
 * Ascending keys that differ in fewer bits than this come from a counter or a clock. Even a nanosecond clock changes
 * fewer bits during a run.
 */
export const CLOCK_BITS_MAX = 52;
/**
 * The number of ascending keys needed to rule out chance. This many random keys are ascending only once in 3,600,000
 * runs.
 */
export const ASCENDING_KEYS_MIN = 10;
/**
 * To detect a hashed counter, keys are compared with the hashes of all numbers up to this limit. A run has fewer
 * operations than that.
 */
export const HASHED_COUNTER_MAX = 2_000;
/** At most this many keys are searched for a pattern. More show nothing new. */
export const JUDGED_KEYS_MAX = 2_000;

// Groups of related messages

/**
 * The largest increase of a row's version by one message, which may save the row several times. A larger increase is an
 * amount.
 */
export const VERSION_STEP_MAX = 3;
/** A number that occurs in this many trials of a group is not an id. */
export const USUAL_TRIALS_MIN = 3;
/**
 * A text counts as a timestamp if it has this many values across a group's trials and never returns to an earlier
 * value.
 */
export const CLOCK_VALUES_MIN = 4;
/** The setup of a scheduled run must make at least this many items due. */
export const ITEMS_MIN = 2;
/** A larger number in a column may be a Unix time in seconds. This value is a date in 2001. */
export const EPOCH_SECONDS_MIN = 1e9;

// Journeys

/** A journey's trial has one fault or one duplicate, so no request can correctly run more often than this. */
export const RUNS_MAX = 2;
/** A number up to this size may be a code, a flag, or an early id, instead of a quantity. */
export const SMALL_NUMBER_MAX = 9;
/** A longer number is a generated id, not a quantity. */
export const QUANTITY_DIGITS_MAX = 15;

// Planted defects

/**
 * A planted wrong amount is this many times the correct one. The factor is not an integer, so it cannot look like a
 * second write.
 */
export const WRONG_AMOUNT_FACTOR = 1.5;
/**
 * The self-check skips histories with more requests than this. It judges a scenario again for each planted defect, and
 * a benchmark may have millions of requests.
 */
export const PROOF_ATTEMPTS_MAX = 100_000;

// The best fitting contract

/**
 * A contract fits only if this many of its checks pass. One is not enough: a service that ignores keys also gives each
 * duplicate a success.
 */
export const FIT_CHECKS_MIN = 2;
/** One broken promise of a contract weighs as much as this many kept ones. */
export const FIT_DIFFERENCE_WEIGHT = 2;
/** The longest key that scenarios expect a service to accept, unless the contract sets `key.maxLength`. */
export const USUAL_KEY_CHARACTERS_MAX = 64;
/**
 * The search for the best fitting contract skips histories with more requests than this, because it judges the history
 * once per contract.
 */
export const FIT_ATTEMPTS_MAX = 100_000;

// Request logs

/**
 * A table counts as a request log only if it also logs the retries that get a replayed response. The check expects at
 * most this many of them per operation, because a log that is only a counter may lose updates in a larger burst.
 */
export const LOGGED_REPLAYS_MAX = 2;
/**
 * The fraction of replayed retries that a request log must contain. It is below 1, because a fault may lose entries.
 */
export const LOGGED_SHARE = 0.5;
