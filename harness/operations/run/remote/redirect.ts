/**
 * Handles a redirect in response to the `--url` request. It never follows one to another host, which would receive the
 * credentials.
 */
import { redacted } from "../../../model/target/secrets.ts";
import type { Target } from "../../../model/target/target.ts";
import type { Sent } from "../calibration/plain-request.ts";
import type { Stage } from "../stage.ts";
import { statusOf } from "./limit-refusals.ts";
import { MARKER, operationOf, withOperation } from "./request-fields.ts";

/** The redirect statuses that keep the request body. After any other redirect, curl drops the body. */
const REPEAT_THE_REQUEST = [307, 308];

/**
 * Returns the target with the redirect's path, if curl's `-L` was given. Returns undefined if there is no redirect to
 * follow.
 */
export function redirectedTarget({ target }: Stage, sent: Sent): Target | undefined {
  const to = locationOf(sent);
  const isRepeated = REPEAT_THE_REQUEST.includes(statusOf(sent.outcome));
  if (!target.remote?.followsRedirects || !isRepeated || to?.origin !== sent.place) return undefined;
  const { key, reference } = sent.attempt;
  const path = (to.pathname + to.search).replaceAll(reference, MARKER).replaceAll(key ?? "${key}", "${key}");
  return withOperation(target, { request: { ...operationOf(target).request, path } });
}

/** Tells the user what to do about a redirect. Returns undefined for any other response. */
export function redirectAdvice({ secrets }: Stage, sent: Sent): string | undefined {
  const [to, status] = [locationOf(sent), statusOf(sent.outcome)];
  if (!to) return undefined;
  const never =
    to.origin === sent.place ? "" : ", and Idemproof never follows a redirect to another host, port, or scheme";
  const success = REPEAT_THE_REQUEST.includes(status) ? "" : `, or add --success ${status} if it means success`;
  return `it redirects to ${redacted(to.origin + to.pathname, secrets)}${never}: use that URL${success}`;
}

function locationOf({ attempt, outcome, place }: Sent): URL | null {
  const isRedirect = outcome.kind === "responded" && outcome.status >= 300 && outcome.status < 400;
  const location = isRedirect ? outcome.headers["location"] : undefined;
  return location === undefined ? null : URL.parse(location, place + attempt.request.path);
}
