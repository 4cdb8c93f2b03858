import { createHash } from "node:crypto";
import type { FastifyRequest } from "fastify";

/**
 * The scope consists of the caller, the route, and the parameters in the path and the query. The same key in another
 * scope is another operation. The query is read as it was sent, because Fastify's parsed one may merge different
 * values. The scope contains its hash, because it may be too long for an index.
 */
export function scopeOf(request: FastifyRequest, caller: string): string {
  const { method, url = "" } = request.routeOptions;
  const parameters = Object.entries(request.params as Record<string, string>).sort();
  const query = new URLSearchParams(request.url.split("?").slice(1).join("?"));
  query.sort();
  const isPlain = parameters.length === 0 && query.size === 0;
  const details = JSON.stringify([parameters, query.toString()]);
  return JSON.stringify([caller, method, url, isPlain ? "" : sha256(details)]);
}

function sha256(text: string): string {
  return createHash("sha256").update(text).digest("hex");
}
