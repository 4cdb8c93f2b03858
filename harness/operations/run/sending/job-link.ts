/** Finds the status URL of a background job in a response, and polls that URL. */

import { fieldText, isPattern } from "../../../core/field.ts";
import { joinPath } from "../../../http/burst/connection.ts";
import { urlOf } from "../../../http/burst/replica-url.ts";
import { lossInWords } from "../../../http/burst/send-once.ts";
import { lowerCased } from "../../../http/headers.ts";
import { retryAfterMs } from "../../../model/run/retry-policy.ts";
import { endingIn, type JobSight, linkPlace, type Pending } from "../../../model/target/job.ts";
import { type Attempt, excerpt, type Outcome, type Responded } from "../../../model/target/operation.ts";
import { filledPath } from "../../../model/target/payload-format.ts";
import { withHashesAt } from "../../../model/target/personal-data.ts";
import { redacted } from "../../../model/target/secrets.ts";
import type { StageParts } from "../stage-parts.ts";

/** The most redirects to follow. The status URL of a finished job may redirect to its result. */
const REDIRECTS_MAX = 3;
/** The limit is large, because a job's status response may include its whole result. */
const RESPONSE_BYTES_MAX = 4 * 1024 * 1024;

/** The fields of `Stage` that are needed to poll a job. */
export type JobStage = Pick<StageParts, "running" | "target" | "secrets" | "timeoutMs" | "signal"> & {
  readonly sessions: Pick<StageParts["sessions"], "send" | "headersOf" | "valuesOf"> & {
    readonly setups: Pick<StageParts["setups"], "valuesOf">;
  };
};

export interface JobLink {
  /** The first attempt that led to the job. */
  readonly attempt: Attempt;
  readonly pending: Pending;
  /** Null if the response named no job. */
  readonly path: string | null;
}

export function linkIn(
  { running, sessions }: JobStage,
  pending: Pending,
  attempt: Attempt,
  response: Responded,
): JobLink {
  const job = jobNamedIn(pending, response);
  if (!job) return { attempt, pending, path: null };
  const base = urlOf(running.urls, attempt.replica);
  const link =
    pending.path === undefined
      ? job
      : joinPath(
          base,
          filledPath(pending.path, {
            ...sessions.valuesOf(attempt.caller),
            ...sessions.setups.valuesOf(attempt.reference),
            job,
          }),
        );
  return { attempt, pending, path: pathOf(link, joinPath(base, attempt.request.path)) };
}

function jobNamedIn(pending: Pending, { headers, body }: Responded): string | null | undefined {
  const place = linkPlace(pending);
  if ("header" in place) return headers[place.header];
  const text = fieldText(body.text, place.field);
  return isPattern(place.field) ? text?.replaceAll("&amp;", "&") : text;
}

/**
 * Reduces a link to its path and query. The link often has the service's public host, but credentials must go only to
 * the target.
 */
function pathOf(link: string, from: string): string | null {
  const base = `http://target.invalid${from}`;
  if (!URL.canParse(link, base)) return null;
  const { protocol, pathname, search } = new URL(link, base);
  return /^https?:$/.test(protocol) ? pathname + search : null;
}

/** Polls the job once, as the operation's caller. `waitMs` says when to poll again. */
export async function lookAt(
  stage: JobStage,
  { attempt, pending, path }: JobLink,
  replica: number,
): Promise<{ readonly sight: JobSight; readonly waitMs: number }> {
  const { running, sessions, target, timeoutMs, signal } = stage;
  const url = new URL("/", urlOf(running.urls, replica));
  const { "content-type": _, ...own } = lowerCased(target.file.operations[attempt.endpoint]?.request.headers);
  const headers = { ...own, ...lowerCased(sessions.headersOf(attempt.caller)) };
  const request = { method: "GET", path: path ?? "/", headers, body: "" };
  for (let redirects = 0; ; redirects += 1) {
    const outcome = await sessions.send(attempt.caller, url, request, {
      timeoutMs,
      signal,
      bytesMax: RESPONSE_BYTES_MAX,
    });
    const sight = sightOf(stage, pending, outcome);
    const next = sight.ending === "unknown" && redirects < REDIRECTS_MAX ? redirectIn(outcome, request.path) : null;
    if (next === null) return { sight, waitMs: retryAfterMs(outcome) };
    request.path = next;
  }
}

function redirectIn(outcome: Outcome, from: string): string | null {
  if (outcome.kind !== "responded" || outcome.status < 300 || outcome.status >= 400) return null;
  const { location } = outcome.headers;
  return location === undefined ? null : pathOf(location, from);
}

export function sightOf({ secrets, target, timeoutMs }: JobStage, pending: Pending, outcome: Outcome): JobSight {
  if (outcome.kind !== "responded") return { ending: "unknown", got: lossInWords(outcome, timeoutMs) };
  const { status, body } = outcome;
  const got = `${status} ${excerpt(redacted(withHashesAt(body.text, target.file.redact ?? []), secrets))}`.trim();
  const ending = endingIn(pending, body.text);
  if (status === 404 || status === 410) return { ending: "gone", got };
  if (status < 400) return { ending: ending === "unknown" && status === 202 ? "open" : ending, got };
  // Only these error statuses can report a failed job. Other errors concern the poll itself, even with `"status":
  // "error"` in the body.
  return { ending: ending === "failed" && [400, 402, 409, 422].includes(status) ? ending : "unknown", got };
}
