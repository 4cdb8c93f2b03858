/** Helpers to read an operation's request body before the target file has been validated. */
import { fieldIn, isPattern, isValidPattern } from "../core/field.ts";
import { isMap, parseJson } from "../core/json.ts";
import { type Json, valueIn } from "./file-value.ts";

/** The body as a JSON object, or undefined if it is something else. */
export function bodyOf(operation: Json): Json | undefined {
  const body = parseJson(bodyText(operation));
  return isMap(body) ? body : undefined;
}

export function bodyText(operation: Json): string {
  const body = valueIn(operation, ["request", "body"]);
  return typeof body === "string" ? body : (JSON.stringify(body) ?? "");
}

/** Whether `pattern` is a valid pattern that finds a value in the body. */
export function matchesBody(operation: Json, pattern: string): boolean {
  return isPattern(pattern) && isValidPattern(pattern) && fieldIn(bodyText(operation), pattern) !== undefined;
}
