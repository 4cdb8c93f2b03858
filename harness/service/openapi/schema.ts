/** The fields that a JSON schema describes, and a value that fits it. */
import { sample } from "openapi-sampler";
import { isMap, pointerTo } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { listOf, mapOf } from "./document.ts";
import type { Written } from "./written.ts";

export interface Field {
  readonly pointer: string;
  readonly schema: Written;
}

/**
 * The search depth for fields. Keys are not nested deeper, and mutually referring schemas grow fast with each level.
 */
const LEVELS_MAX = 3;
const SAMPLE_LEVELS_MAX = { required: 8, all: 3, response: 5 };
/** The key that a generated sample uses for an entry of `additionalProperties`. */
export const ENTRY = "property1";

/** Lists a schema's fields, top level first. It follows `allOf`, `oneOf`, `anyOf`, lists, and maps. */
export function fieldsOf(schema: unknown, levels = LEVELS_MAX): readonly Field[] {
  let all: readonly Field[] = [];
  let level: readonly Field[] = [{ pointer: "", schema: mapOf(schema) }];
  for (let depth = 0; depth < levels; depth += 1) {
    level = level.flatMap(fieldsBelow);
    all = all.concat(level);
  }
  return all;
}

function fieldsBelow({ pointer, schema }: Field): readonly Field[] {
  const named = (parent: string, holder: unknown): readonly Field[] =>
    Object.entries(mapOf(mapOf(holder)["properties"])).map(([name, one]) => ({
      pointer: `${parent}${pointerTo(name)}`,
      schema: mapOf(one),
    }));
  return partsOf(schema).flatMap((part) => [
    ...named(pointer, part),
    ...partsOf(part["items"]).flatMap((item) => named(`${pointer}/0`, item)),
    ...partsOf(part["additionalProperties"]).flatMap((entry) => named(`${pointer}/${ENTRY}`, entry)),
  ]);
}

/** The schema and all its `allOf`, `oneOf`, and `anyOf` subschemas. */
function partsOf(schema: unknown): readonly Written[] {
  const parts = new Set([schema].filter(isMap));
  for (const { allOf, oneOf, anyOf } of parts) {
    for (const part of [allOf, oneOf, anyOf].flatMap(listOf)) parts.add(mapOf(part));
  }
  return [...parts];
}

/** Reads a JSON Schema keyword, such as `type`, from the field's schema or the first subschema that has it. */
export function keyword({ schema }: Field, name: string): unknown {
  return partsOf(schema).find((part) => part[name] !== undefined)?.[name];
}

export function isText(field: Field): boolean {
  return [keyword(field, "type")].flat().includes("string");
}

/** Returns undefined if the schema contradicts itself. The mode `response` includes all fields that a server sends. */
export function sampleOf(schema: unknown, fields: keyof typeof SAMPLE_LEVELS_MAX): unknown {
  const options = {
    skipReadOnly: fields !== "response",
    skipWriteOnly: fields === "response",
    quiet: true,
    skipNonRequired: fields === "required",
    maxSampleDepth: SAMPLE_LEVELS_MAX[fields],
  };
  // The caller falls back to an empty body, which the user can see and replace.
  return orElse(() => JSON.parse(JSON.stringify(sample(mapOf(schema), options))), undefined);
}

/** The example of a body or a parameter. */
export function exampleOf({ example, examples }: Written): unknown {
  return example ?? Object.values(mapOf(examples)).filter(isMap)[0]?.["value"];
}
