/** An `Observation` records how a service behaved with respect to one promise of a contract. */
import { matchesAny, type ResponsePattern } from "../../../model/target/contract.ts";
import type { Client, Exchange } from "../client.ts";
import type { Identity } from "../identity.ts";

/** The promises of a contract, in the order of a target file. */
export const PROMISES = [
  "key.missing",
  "key.malformed",
  "key.maxLength",
  "key.format",
  "key.caseSensitive",
  "scope.caller",
  "scope.endpoint",
  "scope.query",
  "replay.body",
  "replay.statuses",
  "replay.headers",
  "replay.marker",
  "inFlight.answers",
  "inFlight.retryAfter",
  "fingerprint",
  "mismatch",
  "mismatchInFlight",
  "stored.validation",
  "stored.failedBeforeEffect",
  "stored.declined",
  "retentionMs",
  "afterRetention",
  "leaseMs",
  "internalHeaders",
] as const;

export type PromiseName = (typeof PROMISES)[number];

export interface Observation {
  readonly promise: PromiseName;
  /** The value that a contract needs for this behaviour. Absent if `actual` is set. */
  readonly value?: unknown;
  /** Describes the observed behaviour for the user. */
  readonly seen: string;
  /** Set if the observed behaviour would harm a client, so that no contract should promise it. */
  readonly actual?: unknown;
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
  return { promise, seen, isOpen: true };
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
