/** A key record, as the steps of the lifecycle use it. */
import type { JsonObject } from "./json-value.ts";

/** Every retry gets this response, byte for byte. */
export interface StoredAnswer {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}

/** The processor's final decision about a charge. */
export interface Outcome {
  /** The processor's id. */
  readonly charge: string;
  readonly status: "succeeded" | "declined";
}

/** The call to the processor, and everything else that is needed to finish the operation without its request. */
export interface Intent {
  readonly downstreamKey: string;
  readonly caller: string;
  /** Texts only, because a JSON column could change numbers. */
  readonly fields: JsonObject;
}

/** The recovery point: the last completed step of an operation. A new holder continues from there. */
export type Progress =
  | { readonly point: "claimed" }
  /** The processor may have been called with this key. */
  | { readonly point: "intent-recorded"; readonly downstreamKey: string }
  | { readonly point: "outcome-recorded"; readonly outcome: Outcome };

export interface KeyRecord {
  readonly requestHash: string;
  readonly state: "in_progress" | "completed" | "failed_retryable";
  readonly fencingToken: string;
  /** By the database's clock. Zero or less: the lease is over. */
  readonly leaseLeftMs: number;
  /** The retention is over, by the database's clock. */
  readonly isExpired: boolean;
  readonly answer: StoredAnswer | null;
  /** Default: "claimed", for stores without recovery points. */
  readonly recoveryPoint?: Progress["point"] | "completed";
}

/** What identifies an operation to the key layer. */
export interface KeyIdentity {
  readonly scope: string;
  readonly key: string;
}

/** A holder needs it to complete or release its key. A takeover replaces the token. */
export interface Claim extends KeyIdentity {
  readonly fencingToken: string;
  /** Default: only claimed. */
  readonly progress?: Progress;
}

/** The processor may have been called, so the operation must be finished and cannot start again. */
export function isResumed({ progress }: Claim): boolean {
  return progress !== undefined && progress.point !== "claimed";
}

/** Measured by the database's clock. */
export interface Durations {
  readonly leaseMs: number;
  readonly retentionMs: number;
}
