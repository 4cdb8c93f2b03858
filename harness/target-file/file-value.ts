/** Helpers to read a parsed target file before it has been validated. */
import { isMap } from "../core/json.ts";

export type Json = Readonly<Record<string, unknown>>;
export type Path = readonly PropertyKey[];

/** The value at a path, or undefined. Inherited names such as `toString` do not count. */
export function valueIn(input: unknown, path: Path): unknown {
  let value = input;
  for (const name of path) {
    if (typeof value !== "object" || value === null || !Object.hasOwn(value, name)) return undefined;
    value = (value as Record<PropertyKey, unknown>)[name];
  }
  return value;
}

/** Returns the map at a path, or an empty map for any other value. The schema reports a wrong type. */
export function mapIn(input: unknown, path: Path): Json {
  const value = valueIn(input, path);
  return isMap(value) ? value : {};
}

/** Returns the list at a path, or an empty list for any other value. The schema reports a wrong type. */
export function listIn(input: unknown, path: Path): readonly unknown[] {
  const value = valueIn(input, path);
  return Array.isArray(value) ? value : [];
}

export interface PlacedText {
  readonly path: Path;
  readonly text: string;
}

/** Collects every string at or below a path, each with its own path. */
export function textsIn(file: unknown, path: Path): readonly PlacedText[] {
  const value = valueIn(file, path);
  if (typeof value === "string") return [{ path, text: value }];
  if (typeof value !== "object" || value === null) return [];
  return Object.keys(value).flatMap((name) => textsIn(file, [...path, name]));
}
