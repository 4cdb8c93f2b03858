/**
 * Flattens a request body into values by JSON pointer. Different formatting of the same request gives the same fields.
 */
import { visit } from "jsonc-parser";
import { parseJson, pointerTo } from "../../core/json.ts";

/**
 * Maps each JSON pointer to its value as JSON text. A body that is neither JSON nor a form has one entry, with the
 * empty pointer.
 */
export type Fields = ReadonlyMap<string, string>;

export function bodyFields(body: string, contentType: string): Fields {
  const fields = parseJson(body) === undefined ? null : jsonFields(body);
  if (fields !== null) return fields;
  if (/x-www-form-urlencoded/i.test(contentType)) return formFields(body);
  // Removes the multipart boundary, because libraries choose a new one for each attempt.
  const boundary = /boundary="?([^";]+)/i.exec(contentType)?.[1];
  return new Map([["", JSON.stringify(boundary === undefined ? body : body.replaceAll(boundary, ""))]]);
}

/** Parses a URL-encoded form. For example, `a[b]=1` becomes the field `/a/b`. */
export function formFields(form: string): Fields {
  const fields = new Map<string, string>();
  for (const [name, value] of new URLSearchParams(form)) {
    const pointer = name.replaceAll("]", "").split("[").map(pointerTo).join("");
    const before = fields.get(pointer);
    fields.set(pointer, `${before === undefined ? "" : `${before},`}${JSON.stringify(value)}`);
  }
  return fields;
}

/** Returns null if the body is nested too deeply for the parser. */
function jsonFields(body: string): Fields | null {
  const fields = new Map<string, string>();
  try {
    visit(body, {
      onLiteralValue(value: unknown, offset, length, _line, _column, path) {
        // Keeps the source text of large numbers, because parsing can round two of them to the same value.
        const isLarge = typeof value === "number" && Math.abs(value) > Number.MAX_SAFE_INTEGER;
        const pointer = path().map(String).map(pointerTo).join("");
        fields.set(pointer, isLarge ? body.slice(offset, offset + length) : JSON.stringify(value));
      },
    });
  } catch (error) {
    if (error instanceof RangeError) return null;
    throw error;
  }
  return fields;
}

/** The value of a field without its quotes, or null. */
export function fieldText(fields: Fields, pointer: string): string | null {
  const text = fields.get(pointer) ?? "null";
  const value = parseJson(text);
  return value === null || typeof value === "string" ? value : text;
}
