/**
 * Patterns that guess what the body of a response means from its English words. They apply where neither the status, a
 * header, nor an error code of the contract decides. They miss other languages and unusual wording. A target file then
 * names its error codes in `contract.inFlight.answers`.
 */

/** A refusal asks its client to wait: "request in progress", "locked", `"retryable": true`. */
export const IN_PROGRESS =
  /in.?(progress|flight|process)|(already|still|currently|being|is).?(processing|running|executing|pending)|being.?(processed|handled|executed)|"(processing|pending|retry)"\s*[,}]|concurrent|outstanding.request|\bbusy|(?<![a-z])locked|key.{0,12}in.?use|(retry|try.?again).?(later|shortly)|"retry_?able":\s*true/i;

/** A refusal blames the key or a duplicate, not the operation: "idempotency key reused". */
export const ABOUT_THE_KEY = /idempot|(?<![a-z])key(?![a-z])|duplicate|conflict|mismatch|fingerprint|reuse/i;

/** A conflict says that the work is done, so waiting will not help: "order already paid". */
export const ALREADY_DONE = /already.?(exists|paid|captured|charged|completed|processed)/i;

/** A body or a redirect refuses, whatever its status: `"ok": false`, `"error": "full"`, `?error=full`. */
export const SAYS_NO = /"(ok|success|accepted)"\s*:\s*false|"errors?"\s*:\s*("[^"]|\[\s*[^\]\s]|\{\s*")|[?&]error\b/i;

/**
 * "Already exists" may refer to the key or the request, as in "request already exists". A retry can then still succeed.
 */
export const KEY_OR_REQUEST = /key|request/i;

/** The JSON pointer of a field that names what an operation made: `/id`, `/order_number`, `/data/transactionId`. */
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
