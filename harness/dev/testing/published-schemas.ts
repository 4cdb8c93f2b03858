/** Checks a file against a published schema, as an editor does. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv, type ValidateFunction } from "ajv";
import { PROJECT } from "./command.ts";

const validators = new Map<string, ValidateFunction>();

/** Returns the schema errors, or an empty list if the value is valid. */
export function schemaErrors(kind: "target" | "client", value: unknown): readonly string[] {
  const validate = validators.get(kind) ?? compiled(kind);
  validators.set(kind, validate);
  validate(value);
  return (validate.errors ?? []).map((one) => `${one.instancePath} ${one.message} ${JSON.stringify(one.params)}`);
}

function compiled(kind: string): ValidateFunction {
  const schema = JSON.parse(readFileSync(join(PROJECT, "harness", `${kind}.schema.json`), "utf8"));
  return new Ajv({ strict: false, validateFormats: false, inlineRefs: false, code: { optimize: false } }).compile(
    schema,
  );
}
