/** The line of a `completed` event, as `JSON.stringify` writes it, but faster. */
import type { Headers, Micros, Outcome } from "../../model/target/operation.ts";

/** Responses with the same head share one object. */
let last: { readonly headers: Headers; readonly json: string } | null = null;

/** `attemptId` needs no escapes. */
export function completedLine(at: Micros, attemptId: string, outcome: Outcome): string {
  return `{"type":"completed","at":${at},"attemptId":"${attemptId}","outcome":${jsonOf(outcome)}}`;
}

function jsonOf(outcome: Outcome): string {
  if (outcome.kind !== "responded" || outcome.body.digest !== undefined) return JSON.stringify(outcome);
  const { status, headers, body } = outcome;
  if (last?.headers !== headers) last = { headers, json: JSON.stringify(headers) };
  const ofBody = `{"text":${JSON.stringify(body.text)},"bytes":${body.bytes}}`;
  return `{"kind":"responded","status":${status},"headers":${last.json},"body":${ofBody}}`;
}
