import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { Ajv } from "ajv";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { PROJECT } from "../testing/command.ts";
import { publishedSchemas } from "./schemas.ts";

const schemas = publishedSchemas();
const [target = { path: "", text: "{}" }] = schemas;
const validator = new Ajv({ allErrors: true, strict: false, validateFormats: false }).compile(JSON.parse(target.text));
let reference: Record<string, unknown> = {};

beforeAll(async () => {
  const file = join(PROJECT, "targets", "reference", "target.yaml");
  reference = parse(await readFile(file, "utf8"), { merge: true }) as Record<string, unknown>;
});

test.each(schemas)("$path is up to date", async ({ path, text }) => {
  expect(await readFile(join(PROJECT, path), "utf8"), "run `npm run schemas`").toBe(text);
});

test("the target file of the reference is valid by the published schema", () => {
  validator(reference);
  expect(validator.errors).toBeNull();
});

test("the reader refuses every file that the published schema refuses, except one item in place of a list", () => {
  const values = [null, 5, "x", [], {}, [5], { x: 1 }, -1, true];
  fc.assert(
    fc.property(fc.nat(), fc.constantFrom(...values), (pick, value) => {
      const changed = structuredClone(reference);
      const places = placesIn(changed);
      const [holder, name] = places[pick % places.length] ?? [changed, "name"];
      (holder as Record<PropertyKey, unknown>)[name] = value;
      // The reader also has rules across several keys, so it may refuse more.
      if (validator(changed) || !isTarget(changed)) return;
      (holder as Record<PropertyKey, unknown>)[name] = [value];
      expect(validator(changed), `${String(name)}: ${JSON.stringify(value)}`).toBe(true);
    }),
    { numRuns: 300 },
  );
});

test("the published schema refuses an unknown name at every level", () => {
  for (const [holder] of placesIn(reference)) {
    if (Array.isArray(holder) || !("method" in holder || "sql" in holder || "command" in holder || "name" in holder))
      continue;
    (holder as Record<string, unknown>)["unheardOf"] = 1;
    expect(validator(reference)).toBe(false);
    delete (holder as Record<string, unknown>)["unheardOf"];
  }
});

function isTarget(input: unknown): boolean {
  try {
    parseTarget(input, ".", () => new Failure("usage", "no target"));
    return true;
  } catch (error) {
    if (error instanceof Failure) return false;
    throw error;
  }
}

/** Every place in a document: what holds it, and its name there. */
function placesIn(value: object): [object, PropertyKey][] {
  return Object.entries(value).flatMap(([name, inner]): [object, PropertyKey][] => [
    [value, name],
    ...(typeof inner === "object" && inner !== null ? placesIn(inner) : []),
  ]);
}
