/** Finds the caller by a bearer token from a fixed list, in place of what a real service uses. */
import type { FastifyInstance } from "fastify";
import { Problem } from "./idempotency/problem.ts";

declare module "fastify" {
  interface FastifyRequest {
    caller: string;
  }
}

export function authenticate(app: FastifyInstance, callers: Readonly<Record<string, string>>): void {
  app.decorateRequest("caller", "");
  app.addHook("onRequest", async (request) => {
    const { idempotency, isBaseline } = request.routeOptions.config;
    if (idempotency === undefined && !isBaseline) return;
    const token = /^Bearer (.+)$/.exec(request.headers.authorization ?? "")?.[1] ?? "";
    const caller = Object.hasOwn(callers, token) ? callers[token] : undefined;
    if (caller === undefined) throw new Problem(401, "unauthenticated", "A known bearer token is needed");
    request.caller = caller;
  });
}
