/** The ledger of the mock payment processor: every call that it received, and every charge that it made. */

export type ChargeStatus = "succeeded" | "declined";

export interface Charge {
  readonly id: string;
  /** The idempotency key of the call, or null. */
  readonly key: string | null;
  /** The `reference` in the body of the call. The target chooses it. */
  readonly reference: string;
  readonly amount: string;
  readonly currency: string;
  readonly status: ChargeStatus;
}

/**
 * The result of a call to the mock processor:
 * - `charged`, `declined`: it decided on a new charge.
 * - `replayed`: it repeated an earlier decision.
 * - `mismatch`, `in-flight`: it rejected the idempotency key.
 * - `failed`: it returned a 5xx, or no response.
 * - `found`, `unknown`: the results of a status query.
 */
export type CallResult =
  | "charged"
  | "declined"
  | "replayed"
  | "failed"
  | "mismatch"
  | "in-flight"
  | "found"
  | "unknown";

export interface Call {
  readonly kind: "charge" | "query";
  readonly key: string | null;
  /** Null for a status query about a key that has no charge. */
  readonly reference: string | null;
  readonly result: CallResult;
  /** The id of the charge that the call made, repeated, or found. */
  readonly charge: string | null;
}

export interface Account {
  /** In the order of their arrival. */
  readonly calls: readonly Call[];
  readonly charges: readonly Charge[];
}
