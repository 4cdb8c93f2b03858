/**
 * Builds the history lines for a request and its outcome. The result equals that of `JSON.stringify`, but is faster.
 */
import type { Body, Headers, Micros, Outcome } from "../../model/target/operation.ts";

/** Caches the JSON of the last headers. Responses with identical headers share one object. */
let last: { readonly headers: Headers; readonly json: string } | null = null;

/** `attempt` is already JSON. */
export function invokedLine(at: Micros, attempt: string): string {
  return `{"type":"invoked","at":${at},"attempt":${attempt}}`;
}

/** `attemptId` is inserted as it is, so it must need no JSON escaping. */
export function completedLine(at: Micros, attemptId: string, outcome: Outcome): string {
  return `{"type":"completed","at":${at},"attemptId":"${attemptId}","outcome":${outcomeJson(outcome)}}`;
}

function outcomeJson(outcome: Outcome): string {
  if (outcome.kind !== "responded" || outcome.isThrottled || outcome.learned) return JSON.stringify(outcome);
  const { status, headers, body } = outcome;
  return `{"kind":"responded","status":${status},"headers":${headersJson(headers)},"body":${bodyJson(body)}}`;
}

export function headersJson(headers: Headers): string {
  if (last?.headers !== headers) last = { headers, json: JSON.stringify(headers) };
  return last.json;
}

export function bodyJson(body: Body): string {
  return body.digest === undefined
    ? `{"text":${JSON.stringify(body.text)},"bytes":${body.bytes}}`
    : JSON.stringify(body);
}
