/**
 * Detects a 2xx response that means "still processing". A duplicate gets that response while the first request is
 * paused before its effect, and no finished request or replay gets it. The detection uses no keywords.
 */
import { parseJson } from "../../../core/json.ts";
import { matches, type ResponsePattern } from "../../../model/target/contract.ts";
import type { Outcome, Responded } from "../../../model/target/operation.ts";

/** Matches values that can name a state. Values with a digit are excluded, because they may be ids or times. */
const STATE = /^\D{1,80}$/;
const DEPTH_MAX = 3;

/**
 * `finished` holds the first responses and replays of all operations. Returns null if nothing distinguishes the
 * duplicate's response from them.
 */
export function stillProcessingIn(duplicate: Outcome, finished: readonly Outcome[]): ResponsePattern | null {
  if (!isOk(duplicate) || finished.length === 0 || !finished.every(isOk)) return null;
  const { status, body } = duplicate;
  const fields = fieldsIn(parseJson(body.text), "", DEPTH_MAX).filter(({ value }) => STATE.test(value));
  // Prefer a body field that no finished response has, whatever its status. It is better evidence than the status.
  const isOwn = (pattern: ResponsePattern): boolean => !finished.some((one) => matches(pattern, { ...one, status }));
  const text = STATE.test(body.text) && !/[^\w\s.,:!]/.test(body.text) ? [{ pointer: "^(.*)$", value: body.text }] : [];
  const byBody = [...fields, ...text].map((field) => ({ status, ...field })).find(isOwn);
  return byBody ?? (finished.some((one) => one.status === status) ? null : { status });
}

function isOk(outcome: Outcome): outcome is Responded {
  return outcome.kind === "responded" && outcome.status >= 200 && outcome.status < 300;
}

function fieldsIn(value: unknown, pointer: string, depth: number): readonly { pointer: string; value: string }[] {
  if (typeof value === "string" || typeof value === "boolean")
    return pointer ? [{ pointer, value: String(value) }] : [];
  if (typeof value !== "object" || value === null || depth === 0) return [];
  return Object.entries(value).flatMap(([key, inner]) =>
    /^[\w-]+$/.test(key) ? fieldsIn(inner, `${pointer}/${key}`, depth - 1) : [],
  );
}
