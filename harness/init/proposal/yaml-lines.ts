/** Writes YAML line by line, so that a comment can follow each value. */
import { stringify } from "yaml";
import { isMap } from "../../core/json.ts";
import type { Written } from "../../http/samples/sample.ts";
import { oneLine } from "../../http/shown-response.ts";

/** A map whose one-line form is longer than this is written with one line per key. */
const VALUE_CHARACTERS_MAX = 100;

/** `seen` is written beside the value as a comment. */
export function commented(name: string, value: unknown, seen: string): readonly string[] {
  const [first, ...rest] = entries({ [name]: value });
  return [`${first} ${comment(seen)}`, ...rest];
}

export function entries(map: Written): readonly string[] {
  return Object.entries(map).flatMap(([name, value]) => {
    const text = inline(value);
    return isMap(value) && text.length > VALUE_CHARACTERS_MAX
      ? below(name, entries(value))
      : [`${inline(name)}: ${text}`];
  });
}

export function below(name: string, lines: readonly string[]): readonly string[] {
  return [`${inline(name)}:`, ...indented(lines)];
}

function indented(lines: readonly string[]): readonly string[] {
  return lines.map((line) => `  ${line}`);
}

/**
 * Formats a value on one line, so that a comment can follow it. Falls back to JSON, which is valid YAML and can escape
 * every character.
 */
function inline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(inline).join(", ")}]`;
  if (isMap(value)) {
    const pairs = Object.entries(value).map(([name, one]) => `${inline(name)}: ${inline(one)}`);
    return pairs.length === 0 ? "{}" : `{ ${pairs.join(", ")} }`;
  }
  if (typeof value === "string" && /^[a-z/][\w ./-]*$/i.test(value))
    return stringify(value, { lineWidth: 0 }).trimEnd();
  return JSON.stringify(value).replaceAll(
    /[\u007f-\u00a0\u2028\u2029\ufeff]/g,
    (one) => `\\u${one.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

export function comment(text: string): string {
  return `# ${oneLine(text)}`;
}
