/**
 * What the key layer adds to Fastify: the option by which a route takes keys, and the operation that its handler
 * completes.
 */
import type { FastifyReply } from "fastify";
import type { EffectInTransaction } from "./complete.ts";
import type { EffectOfOutcome } from "./downstream.ts";
import type { Json, JsonObject } from "./json-value.ts";
import { Problem } from "./problem.ts";
import type { Claim } from "./record.ts";
import type { Way } from "./steps.ts";

export interface IdempotentRoute {
  /**
   * Returns every field that decides the outcome, with defaults and in normalised form. Throws a `Problem` for an
   * invalid body; that response is stored like any other. Default: the whole body.
   */
  fields?(body: Json): Json;
  /** Default: two transactions, the only mode for an operation that calls a processor. */
  readonly way?: Way;
}

/** The claimed operation, as a handler sees it. */
export interface Operation<Fields = Json> {
  readonly fields: Fields;
  /** Runs the effect and completes the record in one transaction, and then responds. */
  complete(effect: EffectInTransaction): Promise<FastifyReply>;
  /**
   * Calls the processor once, even if this request fails and others take over, and then does the same as `complete`.
   */
  carryOut(call: DownstreamCall, effect: EffectOfOutcome): Promise<FastifyReply>;
}

export interface DownstreamCall {
  /** The operation's own name for this call. */
  readonly step: string;
  readonly fields: JsonObject;
}

declare module "fastify" {
  interface FastifyContextConfig {
    idempotency?: IdempotentRoute;
  }
  interface FastifyRequest {
    operation: Operation | null;
    claim: Claim | null;
  }
}

/**
 * An invalid body has no fields. The fingerprint uses the whole body instead, wrapped so that it never equals the
 * fields of a valid body. A request without a body claims no key, because nothing would identify its retry.
 */
export function fieldsOf(
  { fields = (whole) => whole }: IdempotentRoute,
  body: Json | undefined,
): { readonly fields: Json; readonly invalid: Problem | null } {
  try {
    return { fields: fields(body ?? null), invalid: null };
  } catch (error) {
    if (error instanceof Problem && body !== undefined) return { fields: { invalid: body }, invalid: error };
    throw error;
  }
}
