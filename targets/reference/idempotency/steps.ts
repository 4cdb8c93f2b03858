/** The steps of an operation with a key. A service can replace each of them. */
import type { FastifyRequest } from "fastify";
import type { Pool } from "pg";
import { type ClaimResult, claimKey } from "./claim.ts";
import { cleanUp } from "./clean-up.ts";
import { complete } from "./complete.ts";
import { type Decision, decide } from "./decide.ts";
import { type DownstreamSteps, downstreamKeyOf } from "./downstream.ts";
import { type FingerprintVersion, fingerprintOf } from "./fingerprint.ts";
import { hold } from "./hold.ts";
import type { Json } from "./json-value.ts";
import { keyOf } from "./key.ts";
import type { Problem } from "./problem.ts";
import { lacksProcessor } from "./processor.ts";
import type { Claim, Durations, KeyIdentity, KeyRecord, StoredAnswer } from "./record.ts";
import { recordIntent } from "./record-intent.ts";
import { recordOutcome } from "./record-outcome.ts";
import { release } from "./release.ts";
import { renew } from "./renew.ts";
import { scopeOf } from "./scope.ts";
import { takeOver } from "./take-over.ts";

/** Either the claim and the effect have a transaction each, with a lease in between, or they share one transaction. */
export type Way = "two-transactions" | "one-transaction";

export interface Steps extends DownstreamSteps {
  /** Runs before the key is looked up. It must not refuse a request for anything that the operation itself changes. */
  admit(pool: Pool, request: FastifyRequest): Promise<void>;
  keyOf(headers: FastifyRequest["headers"]): string;
  scopeOf(request: FastifyRequest, caller: string): string;
  fingerprintOf(fields: Json, version: FingerprintVersion): string;
  claim(pool: Pool, identity: KeyIdentity, requestHash: string, durations: Durations): Promise<ClaimResult>;
  decide(record: KeyRecord, requestHash: string): Decision;
  takeOver(
    pool: Pool,
    identity: KeyIdentity,
    seen: KeyRecord,
    requestHash: string,
    durations: Durations,
  ): Promise<Claim | null>;
  /** Runs after the handler has failed before any effect. */
  fail(pool: Pool, claim: Claim, error: Problem): Promise<void>;
  /** Runs when the client disconnects before it has its response. The handler continues. */
  disconnected(pool: Pool, claim: Claim): Promise<void>;
  /** Runs before an attempt with another payload is refused. */
  refuse(pool: Pool, identity: KeyIdentity, error: Problem): Promise<void>;
  replay(answer: StoredAnswer): StoredAnswer;
  /** Ends early if the service closes. Returns how many records it removed. */
  cleanUp(pool: Pool, signal: AbortSignal): Promise<number>;
}

export const ownSteps: Steps = {
  admit: () => Promise.resolve(),
  keyOf,
  scopeOf,
  fingerprintOf,
  claim: claimKey,
  decide,
  takeOver,
  downstreamKeyOf,
  recordIntent,
  renew,
  call: lacksProcessor,
  ask: lacksProcessor,
  recordOutcome,
  complete,
  hold,
  fail: (pool, claim) => release(pool, claim),
  disconnected: () => Promise.resolve(),
  refuse: () => Promise.resolve(),
  replay: (answer) => answer,
  cleanUp: (pool, signal) => cleanUp(pool, { signal }),
};
