/** Reads JSON, and finds values in it by JSON pointers (RFC 6901). */

/** The value that a text holds, or undefined if it is not JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Like `parseJson`, but returns integers that would lose precision, such as 64-bit ids, as strings. */
export function parseJsonWithIds(text: string): unknown {
  const isLong = (token: string): boolean => /^\d{16,}$/.test(token) && !Number.isSafeInteger(Number(token));
  if (!/[:,[]\s*\d{16}/.test(text)) return parseJson(text);
  return parseJson(
    text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|[\d.eE+-]+/g, (token) => (isLong(token) ? `"${token}"` : token)),
  );
}

/** Splits a JSON pointer into its segments: `/a~1b/0` gives `a/b` and `0`. */
export function stepsOf(pointer: string): readonly string[] {
  return pointer
    .split("/")
    .slice(1)
    .map((token) => token.replaceAll("~1", "/").replaceAll("~0", "~"));
}

/** The JSON pointer for one property name. Concatenate pointers to build a path. */
export function pointerTo(name: string): string {
  return `/${name.replaceAll("~", "~0").replaceAll("/", "~1")}`;
}

/** The value at a pointer, or undefined. */
export function valueAt(document: unknown, pointer: string): unknown {
  let value = document;
  for (const name of stepsOf(pointer)) {
    if (typeof value !== "object" || value === null) return undefined;
    value = Object.hasOwn(value, name) ? (value as Record<string, unknown>)[name] : undefined;
  }
  return value;
}

/** Whether the value is an object but not an array. */
export function isMap(value: unknown): value is Record<string, unknown> {
  return isContainer(value) && !Array.isArray(value);
}

/** Whether the value is an object or an array. */
export function isContainer(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
