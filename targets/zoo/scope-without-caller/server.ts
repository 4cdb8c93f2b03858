/**
 * Defect: the scope of a key contains the route but not the caller. A client that sends a key which another caller has
 * used gets that caller's response, and no effect.
 *
 * In the wild: layers that run before authentication, or that were written for one client and later served many. Even a
 * large vendor documents this hazard for the users of one account.
 *
 * Why it looks right: clients are told to send random UUIDs, which do not collide. But order numbers do. And with keys
 * that can be guessed, clients can read the responses of others.
 */
import type { FastifyRequest } from "fastify";
import { scopeOf } from "../../reference/idempotency/scope.ts";
import { serve } from "../../reference/serve.ts";

/** The scope of the reference without its first part. */
function scopeWithoutCaller(request: FastifyRequest): string {
  const [, ...rest] = JSON.parse(scopeOf(request, request.caller)) as [caller: string, ...rest: string[]];
  return JSON.stringify(rest);
}

await serve({ scopeOf: scopeWithoutCaller });
