/** Follows the redirects of a `setup` step as a browser does, but never to another host. */
import type { sendOnce } from "../../../http/burst/send-once.ts";
import { cookiesIn, cookiesSentIn, withCookies } from "../../../http/cookies.ts";
import type { Headers, HttpRequest, Outcome } from "../../../model/target/operation.ts";

/** This limit ends a redirect loop. */
const REDIRECTS_MAX = 10;
/** After these statuses, the same request is sent to the new address. Other redirects are followed with a GET. */
const REPEATING = [307, 308];
const REDIRECTS = [301, 302, 303, ...REPEATING];

/**
 * Wraps `send` to follow redirects. The result is the last response, with the last `location` and all cookies set on
 * the way. `senderFor` chooses the send function for each later request, whose cookies may no longer be the caller's.
 */
export function following(send: typeof sendOnce, senderFor: (headers: Headers) => typeof sendOnce): typeof sendOnce {
  return async (url, first, options) => {
    let request = first;
    let outcome = await send(url, request, options);
    for (let count = 0; outcome.kind === "responded"; count += 1) {
      const { status, headers } = outcome;
      const path = REDIRECTS.includes(status) ? pathAt(url, request, headers["location"]) : null;
      if (path === null) break;
      if (count === REDIRECTS_MAX) return { kind: "indeterminate", reason: "malformed", detail: "endless redirects" };
      const next = REPEATING.includes(status) ? { ...request, path } : getOf(path, request);
      request = withCookies(next, cookiesSentIn(first.headers), cookiesIn(headers));
      outcome = withEarlier(await senderFor(request.headers)(url, request, options), headers);
    }
    return outcome;
  };
}

/** Returns null if the location is outside the target. */
function pathAt(target: URL, { path }: HttpRequest, location: string | undefined): string | null {
  const prefix = target.pathname.replace(/\/$/, "");
  const next = location === undefined ? null : URL.parse(location, `${target.origin}${prefix}${path}`);
  if (next === null || originOf(next) !== originOf(target) || !next.pathname.startsWith(`${prefix}/`)) return null;
  return next.pathname.slice(prefix.length) + next.search;
}

function originOf({ protocol, hostname, port }: URL): string {
  return `${protocol}${hostname === "localhost" ? "127.0.0.1" : hostname}:${port}`;
}

function getOf(path: string, { headers: { "content-type": _, ...headers } }: HttpRequest): HttpRequest {
  return { method: "GET", path, headers, body: "" };
}

function withEarlier(outcome: Outcome, earlier: Headers): Outcome {
  if (outcome.kind !== "responded") return outcome;
  const cookies = [earlier, outcome.headers].flatMap((headers) => headers["set-cookie"] ?? []).join(", ");
  // Do not copy the earlier `location` into a redirect, or a redirect without its own location would be followed there.
  const location = REDIRECTS.includes(outcome.status) ? undefined : earlier["location"];
  const headers = { ...(location && { location }), ...outcome.headers, ...(cookies && { "set-cookie": cookies }) };
  return { ...outcome, headers };
}
