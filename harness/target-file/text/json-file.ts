/**
 * Parses and validates a JSON file that users edit. Errors include line numbers. It reads the file as YAML, because a
 * parser of JSONC refuses what people type by hand: names without quotes, single quotes, and `#` comments.
 */
import type { z } from "zod";
import { asMeant } from "../schema/as-meant.ts";
import { formOf } from "../schema/form.ts";
import { schemaMistakes } from "../schema/schema-mistakes.ts";
import { YamlSource } from "./yaml-source.ts";

/** Each mistake begins with its line and column. */
export function editedJson<Value>(
  text: string,
  schema: z.ZodType<Value>,
): { readonly value: Value } | { readonly mistakes: readonly string[] } {
  const source = new YamlSource(text.replaceAll(/^\s*?\/\/.*/gm, (comment) => comment.replace("//", " #")));
  const value = asMeant(source.value, formOf(schema));
  const parsed = schema.safeParse(value);
  if (parsed.success && source.problems.length === 0) return { value: parsed.data };
  const mistakes =
    parsed.success || value === undefined ? [] : schemaMistakes(parsed.error.issues, formOf(schema), value);
  const placed = mistakes.map((one) => source.placed(one));
  return {
    mistakes: [...source.problems, ...placed].map(({ line, column, problem }) => `${line}:${column}: ${problem}`),
  };
}
