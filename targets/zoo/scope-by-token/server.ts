/**
 * Defect: keys belong to the access token, and not to the account. If a client renews its token between two attempts, the
 * second one finds no record, and executes the operation again.
 *
 * In the wild: a hash of the `Authorization` header in front of the key. It separates the callers before they are
 * authenticated.
 *
 * Why it looks right: two accounts never share a token, so no account gets another one's response. And tokens rarely
 * expire between two attempts, except in a long outage, after which every client retries.
 */
import type { FastifyRequest } from "fastify";
import { scopeOf } from "../../reference/idempotency/scope.ts";
import { serve } from "../../reference/serve.ts";

/** The scope of the reference with the token in place of the caller. */
function scopeWithToken(request: FastifyRequest): string {
  const [, ...rest] = JSON.parse(scopeOf(request, request.caller)) as [caller: string, ...rest: string[]];
  return JSON.stringify([request.headers.authorization, ...rest]);
}

await serve({ scopeOf: scopeWithToken });
