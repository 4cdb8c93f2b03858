/** Decides what a request with a key may do: execute the operation, get the stored response, or be refused. */
import type { FastifyReply } from "fastify";
import type { Pool } from "pg";
import { ClaimLost } from "./complete.ts";
import type { Decision } from "./decide.ts";
import { type FingerprintVersion, versionOf } from "./fingerprint.ts";
import type { Json } from "./json-value.ts";
import { reached } from "./phases.ts";
import { Problem } from "./problem.ts";
import type { Claim, Durations, KeyIdentity, KeyRecord, StoredAnswer } from "./record.ts";
import { inFlight } from "./refusals.ts";
import type { Steps } from "./steps.ts";

export const REPLAYED_HEADER = "idempotency-replayed";

/** Each further try means that another attempt took over or finished after this one had read the record. */
const TRIES = 20;

export interface KeyOptions extends Durations {
  readonly pool: Pool;
  /** The algorithm of new fingerprints. */
  readonly fingerprintVersion: FingerprintVersion;
}

/** A request with a key, and the steps of its route. */
export interface KeyedRequest {
  readonly reply: FastifyReply;
  readonly steps: Steps;
  readonly identity: KeyIdentity;
  readonly fields: Json;
}

/** Returns the claim, or null if the stored response was sent. Throws refusals. */
export async function claimOrAnswer(options: KeyOptions, request: KeyedRequest): Promise<Claim | null> {
  try {
    return await claimOrStoredAnswer(options, request);
  } catch (error) {
    // A claim that is made in a transaction can last longer than a lease. The database has then ended the transaction.
    if (!(error instanceof ClaimLost)) throw error;
    await answerWithoutClaim(options, request);
    return null;
  }
}

async function claimOrStoredAnswer(options: KeyOptions, request: KeyedRequest): Promise<Claim | null> {
  const { pool, fingerprintVersion, leaseMs } = options;
  const { steps, identity, fields } = request;
  let seenToken: string | null = null;
  for (let tries = 0; tries < TRIES; tries += 1) {
    const result = await steps.claim(pool, identity, steps.fingerprintOf(fields, fingerprintVersion), options);
    if (result.won) return result.claim;
    const { record } = result;
    const requestHash = fingerprintLike(record, request);
    const decision = steps.decide(record, requestHash);
    if (decision !== "take-over") {
      await answer(pool, request, record, decision);
      return null;
    }
    // The takeover failed, and the token is still the same: the holder is completing the record at this moment.
    if (record.fencingToken === seenToken) throw inFlight(0);
    seenToken = record.fencingToken;
    await reached("taking-over");
    const claim = await steps.takeOver(pool, identity, record, requestHash, options);
    if (claim !== null) return claim;
  }
  throw inFlight(leaseMs);
}

/**
 * Responds to a request that has lost its claim. It gets the response of the new holder, or is told to retry later. It
 * never takes the key over: the request is old, and its operation may have finished and expired meanwhile.
 */
export async function answerWithoutClaim(options: KeyOptions, request: KeyedRequest): Promise<void> {
  const { pool, fingerprintVersion } = options;
  const { steps, identity, fields } = request;
  const hash = steps.fingerprintOf(fields, fingerprintVersion);
  const result = await steps.claim(pool, identity, hash, options).catch((error: unknown) => {
    throw error instanceof ClaimLost ? inFlight(0) : error;
  });
  if (result.won) {
    const problem = inFlight(0);
    await steps.fail(pool, result.claim, problem);
    throw problem;
  }
  const decision = steps.decide(result.record, fingerprintLike(result.record, request));
  if (decision === "take-over") throw inFlight(0);
  await answer(pool, request, result.record, decision);
}

/** Compares with the algorithm of the record, because an earlier or a later deployment may have written it. */
function fingerprintLike({ requestHash }: KeyRecord, { steps, fields }: KeyedRequest): string {
  return steps.fingerprintOf(fields, versionOf(requestHash));
}

/** Sends the stored response, or throws the refusal. */
async function answer(
  pool: Pool,
  { reply, steps, identity }: KeyedRequest,
  record: KeyRecord,
  decision: Exclude<Decision, "take-over">,
): Promise<void> {
  switch (decision) {
    case "mismatch": {
      const problem = new Problem(422, "key-reused", "This Idempotency-Key was used for another request");
      await steps.refuse(pool, identity, problem);
      throw problem;
    }
    case "replay":
      await reached("replaying");
      if (record.answer === null) throw new Error("A completed record has no response");
      send(reply.header(REPLAYED_HEADER, "true"), steps.replay(record.answer));
      return;
    case "conflict":
      throw inFlight(record.leaseLeftMs);
  }
}

export function send(reply: FastifyReply, { status, headers, body }: StoredAnswer): FastifyReply {
  return reply.code(status).headers(headers).send(body);
}
