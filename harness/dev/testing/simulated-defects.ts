/** The defects that the simulated server can have. Each has occurred in a real API. */
import type { OrderField } from "./simulated-order.ts";

export type Defect =
  /** Checks whether the key exists, and inserts it in a second statement. */
  | "check-then-act"
  /** The cleanup removes claims whose holder is still working. The holder then has no record to complete. */
  | "cleanup-deletes-live-claim"
  /** A claim never expires. */
  | "claim-without-lease"
  /** A holder completes its operation although its claim was taken over. */
  | "takeover-without-fencing"
  /** A holder whose claim was taken over has no effect, but overwrites the stored response. */
  | "zombie-overwrites-answer"
  /** Of several requests that see an expired lease, each takes over the claim. */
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
  /** A request with the header that marks replays gets it back, as if the response were a replay. */
  | "marker-echoed"
  | "server-error-stored"
  | "validation-error-released"
  /** The failure that releases the key happens after the effect. */
  | "failure-after-effect"
  /** The 422 for another payload replaces the stored response. */
  | "rejection-overwrites-record"
  /** The 422 for another payload contains the first request. */
  | "rejection-leaks"
  /** Another payload is rejected with 422, and executed. */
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
  /** A duplicate in flight gets a status that the contract does not name. */
  | "conflict-undocumented"
  | "duplicate-gets-server-error"
  /** A duplicate in flight gets a success that is not the stored response. */
  | "duplicate-gets-made-up-success"
  /** A duplicate in flight gets no response at all. */
  | "duplicate-hangs";

/** The defects of one server. A correct server has none. */
export type Behaviour = ReadonlySet<Defect>;
