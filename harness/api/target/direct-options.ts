/** The flags that describe a running service, and the limits and settings that they give. */

import { Failure } from "../../core/fail.ts";
import type { CurlOption } from "../../http/curl/options.ts";
import type { Rate, Remote, RequestLine } from "../../model/target/remote.ts";

export interface DirectOptions {
  readonly url?: readonly string[];
  readonly curl?: string;
  /** No flag: the options of `--curl` that are no part of its request, such as `--cert`. */
  readonly connection?: readonly CurlOption[];
  /** No flag: what `--curl` has that only a shell could replace. */
  readonly unexpanded?: readonly string[];
  readonly request?: string;
  readonly body?: string;
  readonly header?: readonly string[];
  /** The headers from `--other-user`, such as another `Authorization`, for sending requests as a second user. */
  readonly otherUser?: readonly string[];
  /** The headers from `--other-credential`, with which the first user sends a retry. */
  readonly otherCredential?: readonly string[];
  readonly otherRequest?: string;
  readonly invalid?: string;
  readonly otherQuery?: string;
  readonly success?: readonly string[];
  readonly outcome?: readonly string[];
  readonly volatile?: readonly string[];
  readonly contract?: string;
  readonly effects?: string;
  readonly responsesOnly?: boolean;
  readonly rateLimit?: string;
  readonly maxObjects?: number;
}

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 };

/** Whether `--url` or `--curl` describes the target, instead of a file. */
export function isDirect({ url, curl }: DirectOptions): boolean {
  return url !== undefined || curl !== undefined;
}

export function remoteOf(options: DirectOptions): Remote {
  const { rateLimit, maxObjects, effects, outcome = [], url = [], responsesOnly, otherRequest } = options;
  if (responsesOnly && effects !== undefined)
    throw new Failure("usage", "found --effects and --responses-only, expected one of them");
  return {
    ...(rateLimit !== undefined && { rate: rateOf(rateLimit) }),
    ...(maxObjects !== undefined && { objectsMax: maxObjects }),
    ...(isDirect(options) && { isDirect: true }),
    ...(options.connection?.some(({ name }) => name === "location") && { followsRedirects: true }),
    ...(effects !== undefined && { list: listOf(effects, url) }),
    ...(otherRequest !== undefined && { otherRequest: requestLineOf(otherRequest, "--other-request") }),
    ...(responsesOnly && { isResponsesOnly: true }),
    ...(isDirect(options) && outcome.length === 0 && { findsOutcome: true }),
  };
}

export function requestLineOf(line: string | undefined, flag: string): RequestLine {
  const [, method, path] = /^([A-Z]+) (\/\S*)$/.exec(line ?? "") ?? [];
  if (method !== undefined && path !== undefined) return { method, path };
  throw new Failure(
    "usage",
    `${flag}: found ${line ?? "nothing"}, expected a method and a path such as 'POST /orders'`,
  );
}

function rateOf(text: string): Rate {
  const [, requests, count = "1", unit = ""] =
    /^([1-9]\d*)\/([1-9]\d*)?(s|sec|second|m|min|minute|h|hour|d|day)$/.exec(text.trim()) ?? [];
  const unitMs = UNIT_MS[unit.charAt(0)];
  if (unitMs !== undefined) return { requests: Number(requests), perMs: Number(count) * unitMs };
  throw new Failure(
    "usage",
    `--rate-limit: found ${text}, expected requests and a time, such as 25/s, 100/m, or 50/10s`,
  );
}

/** Parses `--effects`. That request carries the credentials, so it must go to the service's host. */
function listOf(line: string, [url = ""]: readonly string[]): string {
  const address = line.trim().replace(/^GET +/i, "");
  const base = url.replace(/\/$/, "");
  const path = address.startsWith(`${base}/`) ? address.slice(base.length) : address;
  if (/^\/(?!\/)[!-~]*$/.test(path)) return `GET ${path}`;
  const shown = line.replace(/\?.*/s, "?…").replace(/\/\/.*@/s, "//");
  throw new Failure(
    "usage",
    `--effects: found ${shown || "nothing"}, expected GET and a path on the host of --url, such as 'GET /orders'`,
  );
}
