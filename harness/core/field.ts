/**
 * A field is the place of a value in a body. In JSON it is a pointer, such as `/amount`. In XML and other text it is a
 * pattern: a regular expression whose only group holds the value, such as `<amount>(.*?)</amount>`.
 */
import { parseJson, valueAt } from "./json.ts";
import { withValue } from "./payload-text.ts";

export function isPattern(field: string): boolean {
  return !field.startsWith("/");
}

/** Whether `pattern` is a valid regular expression with exactly one capture group. */
export function isValidPattern(pattern: string): boolean {
  try {
    // Counts the capture groups: an added empty alternative always matches, and the match has one entry per group.
    return new RegExp(`${new RegExp(pattern).source}|`).exec("")?.length === 2;
  } catch {
    return false;
  }
}

/** Returns undefined if the body has no such field. For a pattern, returns the raw text of its first match. */
export function fieldIn(body: string, field: string): unknown {
  return isPattern(field) ? new RegExp(field, "s").exec(body)?.[1] : valueAt(parseJson(body), field);
}

/** Returns a scalar value as text, or null if the field is missing or is a list or map. */
export function fieldText(body: string, field: string): string | null {
  const value = fieldIn(body, field);
  return value === undefined || typeof value === "object" ? null : String(value);
}

/** The body with another value in the field. Everything else stays as it is written. */
export function withField(body: string, field: string, value: unknown): string {
  if (!isPattern(field)) return withValue(body, field, value);
  const span = new RegExp(field, "ds").exec(body)?.indices?.[1];
  return span === undefined ? body : body.slice(0, span[0]) + String(value ?? "") + body.slice(span[1]);
}

/** Replaces the captured value in every match of `pattern` with the result of `change`. */
export function withEachMatch(body: string, pattern: string, change: (value: string) => string): string {
  const spans = [...body.matchAll(new RegExp(pattern, "dgs"))].map(({ indices }) => indices?.[1]);
  return spans.reduceRight(
    (text, span) => (span ? text.slice(0, span[0]) + change(body.slice(...span)) + text.slice(span[1]) : text),
    body,
  );
}
