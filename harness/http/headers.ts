/** Turns the headers of a target file into those of a request. */

import { mapValues } from "../core/map-values.ts";
import { filledIn } from "../core/placeholder.ts";
import type { Headers } from "../model/target/operation.ts";
import type { Values } from "../model/target/payload-format.ts";

/**
 * Lower-cases header names and fills placeholders with `values`. These come from responses, so characters that could
 * end a header are percent-encoded.
 */
export function lowerCased(headers: Headers | undefined, values: Values = {}): Headers {
  const texts = mapValues(values, (value) => String(value).replace(/[^ -~]+/g, encodeURIComponent));
  return Object.fromEntries(
    Object.entries(headers ?? {}).map(([name, value]) => [name.toLowerCase(), filledIn(value, texts)]),
  );
}

/** Parses an entry such as `x-replay: force`. The default value is "true". */
export function internalHeader(entry: string): readonly [name: string, value: string] {
  const [name = "", ...value] = entry.split(":");
  return [name.trim().toLowerCase(), value.join(":").trim() || "true"];
}
