/** The defects that the simulated server can have. Each has occurred in a real API. */
import type { OrderField } from "./simulated-order.ts";

export type Defect =
  /** Checks whether the key exists, and inserts it in a second statement. */
  | "check-then-act"
  /** The cleanup removes claims whose holder is still working. The holder then has no record to complete. */
  | "cleanup-deletes-live-claim"
  /** An in-progress key has no lease, so it never expires. */
  | "claim-without-lease"
  /** A request still commits after a retry has taken over its key. */
  | "takeover-without-fencing"
  /** A request that lost its key to a retry writes no effect, but still overwrites the stored response. */
  | "zombie-overwrites-answer"
  /** If several retries see the same expired lease, all of them take over the key. */
  | "takeover-unconditional"
  /** Each replica stores its own key records. */
  | "process-local-store"
  /** All operations share one lock, and hold it while they work. */
  | "one-lock-for-all"
  | "retention-too-short"
  | "retention-without-end"
  | "no-fingerprint"
  | `fingerprint-without-${OrderField}`
  /** The fingerprint uses the raw bytes, so the same payload with other formatting counts as another request. */
  | "fingerprint-of-bytes"
  | "scope-without-caller"
  | "scope-without-endpoint"
  | "scope-without-query"
  | "keys-without-case"
  | "keys-cut"
  | "missing-key-executes"
  | "malformed-key-accepted"
  /** A request that carries the replay header bypasses the idempotency layer. */
  | "marker-skips-key-layer"
  /** The server copies the replay header from the request to the response, so the response looks like a replay. */
  | "marker-echoed"
  | "server-error-stored"
  | "validation-error-released"
  /** The handler fails after it has written the effect, but still releases the key. */
  | "failure-after-effect"
  /** If a key is reused with a different payload, the 422 error overwrites the stored response. */
  | "rejection-overwrites-record"
  /** If a key is reused with a different payload, the 422 error leaks the body of the first request. */
  | "rejection-leaks"
  /** If a key is reused with a different payload, the server responds with 422 but still executes the request. */
  | "ghost-effect"
  /** The operation is acknowledged, and then rolled back. */
  | "lost-effect"
  | "wrong-amount-answered"
  /** The effect is committed, but the key record is not completed. */
  | "record-left-in-progress"
  | "original-headers-lost"
  | "replay-unmarked"
  /** A key still counts as in flight for a while after its response. */
  | "conflict-after-completion"
  | "conflict-without-retry-after"
  | "conflict-with-absurd-retry-after"
  /** A concurrent duplicate gets a status that the contract does not allow. */
  | "conflict-undocumented"
  | "duplicate-gets-server-error"
  /** A concurrent duplicate gets an empty success response instead of the stored one. */
  | "duplicate-gets-made-up-success"
  /** A concurrent duplicate never gets a response. */
  | "duplicate-hangs";

/** The defects of one server. A correct server has none. */
export type Behaviour = ReadonlySet<Defect>;
