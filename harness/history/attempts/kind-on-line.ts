/**
 * Parses a new kind of attempt from a line in the journal's exact format. A line with different or reordered JSON
 * members is rejected.
 */
import type { LineCursor } from "./line-cursor.ts";

/** The delimiters around the parts of a line that describe the kind. */
export const [BEFORE, REPLICA, REQUEST, END] = ['",', ',"replica":', ',"request":', "}}"];

/** The JSON fields that come before `replica`. All are strings, except that `key` may be null. */
const STRINGS = ["scenario", "operation", "reference", "endpoint", "key", "caller", "query"];
const MEMBERS = [...STRINGS, "payload", "fingerprint", "condition", "malformed", "forged", "persistent"];
const REQUEST_MEMBERS = ["method", "path", "headers", "body"];
const [QUOTE, COMMA, OPENING_BRACE, CLOSING_BRACE] = [0x22, 0x2c, 0x7b, 0x7d];

export interface KindOnLine {
  readonly operation: string;
  /** The attempt's parsed JSON fields, without `replica` and `request`. */
  readonly members: object;
  readonly replica: number;
  readonly replicaFrom: number;
  readonly replicaUntil: number;
  readonly requestFrom: number;
}

/** The cursor must be after the attempt's id. Returns null if the whole line must be parsed as JSON. */
export function kindOnLine(cursor: LineCursor, scenario: string): KindOnLine | null {
  const { bytes, at, until } = cursor;
  // Find the first `replica` member. Text inside a string cannot match, because its quotes are escaped.
  const replicaAt = bytes.indexOf(REPLICA, at, "latin1");
  if (bytes[at] !== QUOTE || bytes[at + 1] !== COMMA || replicaAt < 0 || replicaAt >= until) return null;
  // Reject a match after an opening brace, because it may be a member of the payload.
  if (bytes.indexOf(OPENING_BRACE, at) < replicaAt) return null;
  cursor.at = replicaAt + REPLICA.length;
  const replicaFrom = cursor.at;
  const replica = cursor.integer();
  const replicaUntil = cursor.at;
  const requestFrom = bytes.indexOf(REQUEST, replicaUntil, "latin1");
  if (replica < 0 || requestFrom < 0 || requestFrom >= until || bytes[replicaUntil] !== COMMA) return null;
  if (bytes[until - 1] !== CLOSING_BRACE || bytes[until - 2] !== CLOSING_BRACE) return null;
  const before = bytes.toString("utf8", at + BEFORE.length, replicaAt);
  const after = bytes.toString("utf8", replicaUntil, requestFrom);
  const kind = parsedWith(MEMBERS, `{${before}${after}}`);
  const request = parsedWith(REQUEST_MEMBERS, bytes.toString("utf8", requestFrom + REQUEST.length, until - END.length));
  if (kind === null || request === null || kind["scenario"] !== scenario) return null;
  if (!STRINGS.every((name) => typeof kind[name] === "string" || (name === "key" && kind[name] === null))) return null;
  return { operation: String(kind["operation"]), members: kind, replica, replicaFrom, replicaUntil, requestFrom };
}

/** Returns null unless the text is a JSON object with exactly these members, in this order. */
function parsedWith(names: readonly string[], text: string): Readonly<Record<string, unknown>> | null {
  try {
    const found: unknown = JSON.parse(text);
    if (typeof found !== "object" || found === null) return null;
    const members = Object.keys(found);
    const isWhole = members.length === names.length && members.every((name, index) => name === names[index]);
    return isWhole ? (found as Readonly<Record<string, unknown>>) : null;
  } catch {
    return null;
  }
}
