/**
 * Patterns that guess the meaning of a response body from its English words. They are the fallback if the status, the
 * headers, the contract's error codes, and the experiments of refusals/ are not decisive.
 */

/** Matches an error that tells the client to retry later: "request in progress", "locked", `"retryable": true`. */
export const IN_PROGRESS =
  /in.?(progress|flight|process)|(already|still|currently|being|is).?(processing|running|executing|pending)|being.?(processed|handled|executed)|"(processing|pending|retry)"\s*[,}]|concurrent|outstanding.request|\bbusy|(?<![a-z])locked|key.{0,12}in.?use|(retry|try.?again).?(later|shortly)|"retry_?able":\s*true/i;

/** Matches the common names of running states, as opposed to failed ones. */
export const RUNNING_STATE = /progress|process|pending|start|running|lock|claim|held|unknown/i;

/** Matches an error about the key or a duplicate, as opposed to the operation itself: "idempotency key reused". */
export const ABOUT_THE_KEY = /idempot|(?<![a-z])key(?![a-z])|duplicate|conflict|mismatch|fingerprint|reuse/i;

/** Matches a conflict that reports finished work, so that a retry is useless: "order already paid". */
export const ALREADY_DONE = /already.?(exists|paid|captured|charged|completed|processed)/i;

/**
 * Matches a body or redirect that reports a failure, regardless of the status: `"ok": false`, `"error": "full"`,
 * `?error=full`.
 */
export const SAYS_NO = /"(ok|success|accepted)"\s*:\s*false|"errors?"\s*:\s*("[^"]|\[\s*[^\]\s]|\{\s*")|[?&]error\b/i;

/**
 * "Already exists" may refer to the key or the request, as in "request already exists". A retry can then still succeed.
 */
export const KEY_OR_REQUEST = /key|request/i;

/**
 * Matches the JSON pointer of a field that identifies a created object: `/id`, `/order_number`, `/data/transactionId`.
 */
export const OF_A_RESULT =
  /[/_-](id|sid|uuid|guid|number|no|ref|reference|ID)$|[a-z](Id|ID|Sid|Uuid|Number|No|Ref|Reference)$|\/Id$/;

/** Matches a field that identifies one attempt, not its operation: `/request_id`, `/meta/traceId`. */
export const OF_AN_ATTEMPT = /(request|req.?id|trace|correlation|span|debug)[^/]*$/i;

/** Matches a field whose value may change over time: `/latest_event_id`, `/versionNumber`. */
export const OF_A_STATE = /last|latest|current|next|event|version|revision|attempt/i;

/** A conflict allows that the work is done, even if it also speaks of progress: "duplicate request", "key in use". */
export const MAY_BE_DONE = /duplicate|(?<!being.)processed|completed|finished|\bused\b|in.?use|exists|\bdone\b/i;

/** A word that reports a failed object or step: "declined", "requires_payment_method". */
export const ADMITS_FAILURE =
  /declin|fail|denied|reject|refus|unpaid|cancel|error|\bdead\b|requires.payment|\bfalse\b/gi;
