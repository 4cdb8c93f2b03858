/**
 * Every margin that a verdict depends on, with its reason. `harness/judge/TOLERANCES.md` is generated from this file, so give each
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

// Recovery

/** A replica has this long to reconnect after a fault. A larger `patienceMs` in the target file replaces it. */
export const RECOVERY_MS = 15_000;
/** After its connections were cut, a replica has recovered when this many fresh operations succeed in a row. */
export const RECOVERED_STREAK = 12;
/** Each failure makes the required streak longer, up to this length. */
export const RECOVERED_STREAK_MAX = 60;
/**
 * This many failures after the time to recover prove a defect. Fewer may be cut connections that a pool rarely uses.
 */
export const LATE_FAILURES_MIN = 4;
/** A pool may keep a cut connection for this long. Ten minutes is a long idle timeout for a pool. */
export const DEAD_CONNECTION_MS = 600_000;
/** The assumed connections of a replica if no store proxy counted them, as in old histories. Default pools are smaller. */
export const UNCOUNTED_CONNECTIONS = 20;

// Limits of injected faults

/** A freeze ends after this time plus `FREEZE_LEASES`, or when one lock has blocked others for a lease plus `RESOLVE_MARGIN_MS`. */
export const FREEZE_MS = 25_000;
/** A freeze may last this many leases longer: one expires, clients retry for another, and a takeover may use a third. */
export const FREEZE_LEASES = 3;
/** The statement of a request that must fail is refused for at most this long, because a service may retry it internally. */
export const REFUSING_MS = 1_000;
/** At most this many internal retries are refused. A service that gives up after a few tries still fails. */
export const REFUSED_RETRIES_MAX = 5;

// Slow machines

/** The machine lacks CPU while this many threads for each core are ready to run. Only Linux reports that. */
export const BUSY_THREADS_PER_CORE = 3;
/** It also lacks CPU while a timer of Idemproof is this late. */
export const BUSY_LAG_MS = 100;
/** If the timer is this late, the machine has stalled. That explains a timeout if it took `SLOW_SHARE` of the request's time. */
export const STALL_MS = 1_000;
/** A busy machine explains an error only if it lacked CPU for this share of the request's time. */
export const BUSY_SHARE = 0.5;
/** Services rarely set a shorter timeout for a pool or a statement, so a busy machine explains no faster error. */
export const OWN_TIMEOUT_MS = 500;
/** A scenario is inconclusive if slowness has to explain more errors than this, and more than `SLOW_ERRORS_SHARE_MAX`. */
export const SLOW_ERRORS_MAX = 10;
/** The same limit as a share of the scenario's requests, for large scenarios. */
export const SLOW_ERRORS_SHARE_MAX = 0.1;
/** No target gives a provider less time than this, so a faster error is not a timeout of that call. */
export const PROCESSOR_PATIENCE_MS = 250;
/** A timeout proves nothing if a request with another key needed at least this long for its response. */
export const SLOW_MS = 1_000;
/** That other request must also have taken this share of the time of the request that timed out. */
export const SLOW_SHARE = 0.25;
/** It must have begun at most one period of this length before the timeout, or after the timeouts that overlap it. */
export const SLOW_PERIOD_MS = 10_000;

// Repeats

/** A scenario is repeated at most this often. After the first repeat, only if the machine lacked CPU during the last one. */
export const REPEATS_MAX = 3;
/** The first repeat multiplies the timeout and the wait for a fault by this, the second by twice this, and so on. */
export const REPEAT_STRETCH = 2;
/** A repeat holds the statement of a slow request this much longer, but for at most half of the lease. */
export const REPEAT_HOLD_MS = 500;
/** No repeat begins when the repeats have taken this long, and longer than the run before them. */
export const REPEATS_MS = 120_000;

// Leases, retention, and clocks

/** The service measures a lease with its own clock, so the lease may end this much later. */
export const LEASE_MARGIN_MS = 1_000;
/** A key may stay unresolved for this long after its lease, because a takeover needs time too. */
export const RESOLVE_MARGIN_MS = 3_000;
/** A request needs this long to reach its key, so clients stop retrying this long before the retention ends. */
export const LOOK_UP_MS = 100;
/** A key may outlive its retention by this much, because the service has its own clock and cleans up at intervals. */
export const AFTER_RETENTION_MS = 250;
/** A request without a response may have reached its key after the retention if it ended in this last share of it, or in its last `UNANSWERED_WORK_MS`, whichever is shorter. */
export const RETENTION_END_SHARE = 0.25;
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
/** A claim that lasts longer blocks its key: no client retries for so long. `contract.leaseMs` or `patienceMs` replaces it. */
export const CLAIM_MS_MAX = 600_000;
/** A key fails permanently only after this many server errors in a row, while a new key succeeded. */
export const FAILED_TRIES_MIN = 4;
/** A client starts its wait again this often if its own request used up a whole lease. */
export const OWN_TURNS_MAX = 3;
/** `Retry-After` may exceed the lease by this much, because it is rounded up to seconds. */
export const ROUNDING_SECONDS = 1;
/** A key counts as permanently throttled only after this many refusals. Fewer may be bad luck. */
export const THROTTLED_TRIES_MIN = 3;

// Late effects

/** So many calls to one route may be a heartbeat, even if they match no operation and outnumber the operations. */
export const BACKGROUND_CALLS_MAX = 100;
/** A question about such calls offers a marker in at most so many texts of the request. */
export const MARKER_CHOICES_MAX = 3;
/** A longer text would not fit the line of that answer. */
export const MARKED_TEXT_CHARACTERS_MAX = 80;
/** An effect may be written this long after its response. */
export const EFFECT_WITHIN_MS = 3_000;
/** A handler may write its log this long after the response of a sample. */
export const LOG_WITHIN_MS = 10;
/** The ground truth is quiet when two readings this far apart are equal. */
export const QUIET_READINGS_MS = 250;
/** The query of a rule may take this long. */
export const RULE_QUERY_MS = 10_000;
/** A worker has this long to catch up with the jobs of a run. */
export const WORKER_BACKLOG_MS = 60_000;
/** A handler may continue for this long after its scenario, and another process may finish the work of one that failed. */
export const AFTER_SCENARIO_MICROS = 2_000_000;
/** A call that follows a failed one so closely is no retry. */
export const SAME_TRY_MICROS = 200_000;
/** A run waits for a late update that changes one row at most this often. More may never stop, as in a row that all operations share. */
export const LATE_UPDATES_MAX = 2;
/** Updates have ended when none has come for this many times their longest pause. */
export const PAUSES_TO_END = 3;

// What a run learns

/** A row may seem this much older than the operation that wrote it, because a database's clock is known only roughly. */
export const CLOCK_MARGIN_MS = 50;
/** A run needs this many clean samples to know what an operation writes. One could be the exception. */
export const CLEAN_SAMPLES_MIN = 2;
/** This many changes during the samples are the work of requests. A timer hardly fires so often. */
export const STRAY_CHANGES_MIN = 4;
/** A column with more values in a run holds no state. */
export const STATE_VALUES_MAX = 8;
/** A column that changes more often in one row holds no state. */
export const STATE_CHANGES_MAX = 3;
/** A time that moves by less follows the clock. One that moves by more was extended, such as a subscription. */
export const EXTENSION_MS_MIN = 3_600_000;
/** A number in a cell or a key is a time only if it is this close to now. */
export const TIMESTAMP_WITHIN_MS = 86_400_000;
/** A shorter stored text is not taken for a part of a key, because it can match by chance. */
export const KEY_PART_MIN = 8;
/** This many keys of each scenario show which field of a response names a result. A load has millions. */
export const RESULT_SAMPLES_MAX = 200;
/** A field without an id's name shows a second result only with this many values. A state may move on once during a burst. */
export const UNNAMED_ID_VALUES_MIN = 3;

// Floating-point numbers

/** Two sums of writes are equal if they differ by at most this share. Such sums depend on their order. */
export const SUM_TOLERANCE = 1e-6;
/** A write grows with a number of the request if their factors differ by less than this share. */
export const SCALE_TOLERANCE = 1e-7;
/** A sum that grows by a number of the request has its amount from this size on. A counter may do so by chance. */
export const AMOUNT_MIN = 10;
/** Two values of `totals` are equal if they differ by at most this share. */
export const TOTAL_TOLERANCE = 1e-9;
/** A computed total is rounded to this many digits. A double has 15, and the arithmetic adds noise. */
export const TOTAL_DIGITS = 12;
/** The sum of the steps of a column is rounded to this many digits, which removes the noise of floating-point columns. */
export const STEP_DIGITS = 10;

// Loads

/** During a load, a window stays at least this long for its late effects. */
export const WINDOW_KEPT_MICROS = 30_000_000;
/** Late changes and calls are booked to a window for this long. */
export const WATCHED_MICROS = 15_000_000;
/** The same limit if the service may still work on the window, or if the window lacks a write. */
export const WATCHED_UNFINISHED_MICROS = 120_000_000;
/** A change is booked this long after its commit, so that the response that names its row has arrived. */
export const BOOKING_LAG_MICROS = 3_000_000;
/** What names no operation and goes on for longer than this after the load is the work of a job. */
export const RESTLESS_MS = 15_000;
/** After a load, the service must be quiet for this many times the delay of the samples' late work. */
export const LATE_QUIET_FACTOR = 1.5;
/** That quiet lasts at most this long. */
export const LATE_QUIET_MS_MAX = 6_000;
/** The times of two threads agree within this. */
export const THREAD_CLOCK_MICROS = 3_000;
/** `Date.now()` cuts off a part of a millisecond, once for the start of the load and once for a commit. */
export const COMMIT_CLOCK_MS = 1;

// Generated sequences

/** `fuzz` is inconclusive with fewer sequences, because they would leave out whole kinds of steps. */
export const SEQUENCES_MIN = 40;

// Clients under test

/** A timer may end this much too early. A slow machine only makes waits longer. */
export const EARLY_TIMER_MS = 50;
/** After a cut connection, a shorter backoff looks the same as no backoff. */
export const CLEAR_WAIT_MS = 100;
/** A number in a key counts as a timestamp if it is this close to the time of the request. */
export const KEY_AGE_MS_MAX = 3_000;
/** A key needs this many random bits. With 30, two of 40,000 keys are probably equal. */
export const RANDOM_BITS_MIN = 30;
/** Ascending keys that differ in fewer bits are a counter or a clock. A clock in nanoseconds changes fewer during a run. */
export const CLOCK_BITS_MAX = 52;
/** This many random keys are in ascending order only once in 3,600,000 runs. */
export const ASCENDING_KEYS_MIN = 10;
/** A key is compared with the hashes of the numbers up to this one. A run makes fewer operations. */
export const HASHED_COUNTER_MAX = 2_000;
/** At most this many keys are searched for a pattern. More show nothing new. */
export const JUDGED_KEYS_MAX = 2_000;

// Groups of related messages

/** One message may save a row this often, and raise its version each time. A larger step is an amount. */
export const VERSION_STEP_MAX = 3;
/** A number that this many trials of a group share is no id. */
export const USUAL_TRIALS_MIN = 3;
/** A text that takes this many values in the trials of a group, and never returns to an earlier one, holds a time. */
export const CLOCK_VALUES_MIN = 4;
/** The setup of a scheduled run makes at least so many items due. */
export const ITEMS_MIN = 2;
/** A larger number in a column may be a time: the seconds from 1970 to 2001. */
export const EPOCH_SECONDS_MIN = 1e9;

// Journeys

/** A trial on a checkpoint has one fault or one duplicate, so no request can rightly run more often. */
export const RUNS_MAX = 2;
/** Codes, flags, and first ids are at most this large, so such a number may be no quantity. */
export const SMALL_NUMBER_MAX = 9;
/** A longer number is a generated id, and no quantity. */
export const QUANTITY_DIGITS_MAX = 15;

// Planted defects

/** A planted wrong amount is this many times the right one. It is no whole number, so it cannot look like a second write. */
export const WRONG_AMOUNT_FACTOR = 1.5;
/** No defects are planted into a history with more requests. Each one judges a scenario again, and a benchmark may have millions. */
export const PROOF_ATTEMPTS_MAX = 100_000;

// The best fitting contract

/** A contract fits only if so many of its checks hold. One is no evidence: a service that ignores keys also gives each duplicate a success. */
export const FIT_CHECKS_MIN = 2;
/** One promise that differs weighs as much as so many that hold. */
export const FIT_DIFFERENCE_WEIGHT = 2;
/** Without `key.maxLength`, no scenario expects a service to accept a longer key. */
export const USUAL_KEY_CHARACTERS_MAX = 64;
/** A history with more requests gets no best fit, because each contract judges it again. */
export const FIT_ATTEMPTS_MAX = 100_000;
