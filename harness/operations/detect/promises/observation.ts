/** An `Observation` records how a service behaved with respect to one promise of a contract. */
import { matchesAny, type ResponsePattern } from "../../../model/target/contract.ts";
import type { Client, Exchange } from "../client.ts";
import type { Identity } from "../identity.ts";

/**
 * The default of each promise that was not observed, taken from the `neutral` contract. The order is the same as in a
 * target file.
 */
export const UNSEEN = {
  "key.missing": "undocumented",
  "key.malformed": "undocumented",
  "key.maxLength": "undocumented",
  "key.format": "uuid",
  "key.caseSensitive": "undocumented",
  "scope.caller": "undocumented",
  "scope.endpoint": "undocumented",
  "scope.query": "undocumented",
  "replay.body": "current-state",
  "replay.statuses": [200],
  "replay.headers": [],
  "replay.marker": null,
  "inFlight.answers": "undocumented",
  "inFlight.retryAfter": "optional",
  fingerprint: "undocumented",
  mismatch: "undocumented",
  mismatchInFlight: "undocumented",
  "stored.validation": "undocumented",
  "stored.failedBeforeEffect": "undocumented",
  "stored.declined": "undocumented",
  retentionMs: "undocumented",
  afterRetention: "undocumented",
  leaseMs: "undocumented",
  internalHeaders: [],
} as const;

export type PromiseName = keyof typeof UNSEEN;

export interface Observation {
  readonly promise: PromiseName;
  /** The value to write into the target file. */
  readonly value: unknown;
  /** Describes the observed behaviour for the user. */
  readonly seen: string;
  /**
   * Set if the observed behaviour would harm a client. The target file then promises `value` instead, so that a run
   * reports the difference.
   */
  readonly actual?: unknown;
  /** Set if a retry was refused: a message with the response, and the setting that would accept it. */
  readonly refusedRetry?: string;
  /**
   * Set if concurrent duplicates got different successes. `seen` is the wording for a target file whose run can read
   * the effects.
   */
  readonly race?: { readonly seen: string };
  /** Set if no observation decides the promise. */
  readonly isOpen?: true;
  /** Whether the contract's value allows what was seen. By default it must equal or include the observed value. */
  readonly fits?: (claimed: unknown) => boolean;
}

/** A successful first request, on which further probes are based. */
export interface Trial {
  readonly client: Client;
  readonly first: Exchange;
  readonly identity: Identity;
}

export function unseen(promise: PromiseName, seen: string): Observation {
  return { promise, value: UNSEEN[promise], seen, isOpen: true };
}

/** An observation for a promise whose value is a list of responses. */
export function answered(promise: PromiseName, exchanges: readonly Exchange[], seen: string): Observation {
  return {
    promise,
    value: [...new Set(exchanges.map(({ answer }) => answer.status))],
    seen,
    fits: (claimed) =>
      Array.isArray(claimed) && exchanges.every(({ answer }) => matchesAny(claimed as ResponsePattern[], answer)),
  };
}
