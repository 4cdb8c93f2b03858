/** Short words for times, statuses, and responses. */

import type { ExcerptRequest } from "../../failures/excerpt.ts";

export function durationText(micros: number): string {
  const ms = micros / 1_000;
  if (ms < 1) return `${Math.round(micros)} µs`;
  return ms < 1_000 ? `${Math.round(ms)} ms` : `${(ms / 1_000).toFixed(1)} s`;
}

const STATUSES: Readonly<Record<number, string>> = {
  200: "OK",
  201: "Created",
  202: "Accepted",
  204: "No Content",
  400: "Bad Request",
  401: "Unauthorized",
  402: "Payment Required",
  403: "Forbidden",
  404: "Not Found",
  409: "Conflict",
  422: "Unprocessable",
  425: "Too Early",
  429: "Too Many Requests",
  500: "Server Error",
  502: "Bad Gateway",
  503: "Unavailable",
  504: "Gateway Timeout",
};

/** Describes a response. A command has no HTTP status, so `words` says how it ended. */
export function responseText({ answer: { status, words, failure } }: ExcerptRequest): string {
  if (failure && failure.reason !== "killed") return failure.kind === "refused" ? "refused" : "no response";
  return status === null || words !== String(status) ? words : statusText(status);
}

export function statusText(status: number): string {
  return `${status} ${STATUSES[status] ?? ""}`.trim();
}

const NO_RESPONSE: Readonly<Record<string, string>> = {
  aborted: "client hung up",
  timeout: "client gave up",
  reset: "connection reset",
  closed: "connection closed",
  truncated: "response cut off",
  open: "still open at the end",
};

/** The text below the response: how long it took, or why there is none. */
export function responseDetail({ answer: { failure }, invokedAt, completedAt }: ExcerptRequest): string {
  const after = completedAt === null ? "" : `after ${durationText(completedAt - invokedAt)}`;
  if (failure === undefined || failure.reason === "killed") return after;
  // Drops the details that may follow a connection error.
  const [reason = ""] = failure.reason.split(": ");
  return `${NO_RESPONSE[reason] ?? reason} ${after}`.trim();
}
