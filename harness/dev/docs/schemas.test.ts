import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import fc from "fast-check";
import { beforeAll, expect, test } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { Failure } from "../../core/fail.ts";
import { isMap } from "../../core/json.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { PROJECT } from "../testing/command.ts";
import { schemaErrors } from "../testing/published-schemas.ts";
import { publishedSchemas } from "./schemas.ts";

const schemas = publishedSchemas();
const isValid = (file: unknown): boolean => schemaErrors("target", file).length === 0;
let reference: Record<string, unknown> = {};

beforeAll(async () => {
  const file = join(PROJECT, "targets", "reference", "target.yaml");
  reference = parse(await readFile(file, "utf8"), { merge: true }) as Record<string, unknown>;
});

test.each(schemas)("$path is up to date", async ({ path, text }) => {
  expect(await readFile(join(PROJECT, path), "utf8"), "run `npm run schemas`").toBe(text);
});

/** Lists the YAML files, except those of installed packages and in the reports of earlier runs. */
async function yamlFilesIn(folder: string): Promise<string[]> {
  const entries = await readdir(join(PROJECT, folder), { withFileTypes: true });
  const own = entries.filter(({ name }) => !/^(\.|node_modules$|reports$)/.test(name));
  const below = await Promise.all(own.flatMap((one) => (one.isDirectory() ? yamlFilesIn(join(folder, one.name)) : [])));
  return [...own.flatMap(({ name }) => (/\.ya?ml$/.test(name) ? join(folder, name) : [])), ...below.flat()];
}

test("every target file and client file of the project is valid by its published schema", async () => {
  const paths = (await Promise.all(["targets", "harness", "deploy"].map(yamlFilesIn))).flat();
  const checked = { target: 0, client: 0 };
  for (const path of paths) {
    const [first] = parseAllDocuments(await readFile(join(PROJECT, path), "utf8"), { merge: true });
    const file: unknown = first?.toJS();
    const kind = kindOfFile(file);
    if (kind === null) continue;
    checked[kind] += 1;
    expect.soft(schemaErrors(kind, file), path).toEqual([]);
  }
  expect(checked.target).toBeGreaterThan(100);
  expect(checked.client).toBeGreaterThan(0);
});

test("the published schema accepts every file that the reader accepts", () => {
  const others = [null, 5, "x", [], {}, [5], { x: 1 }, -1, true, "2", "Yes", "off", "1 MIN, 2s", "/a", "200, 201"];
  fc.assert(
    fc.property(fc.nat(), fc.nat(), (place, pick) => {
      const changed = structuredClone(reference);
      const places = placesIn(changed);
      const [holder, name] = (places[place % places.length] ?? [changed, "name"]) as [Record<string, unknown>, string];
      const old = String(holder[name]);
      const values = [...others, old, old.toLowerCase(), old.toUpperCase(), [holder[name]].flat()[0]];
      holder[name] = values[pick % values.length];
      // Check only one direction. Our parser also has rules across several keys, so it may reject more than the schema.
      const isMarked = !isValid(changed) && isTarget(changed);
      expect(isMarked, `${name}: ${JSON.stringify(holder[name])}`).toBe(false);
    }),
    { numRuns: 300 },
  );
});

const DUE = { path: "/invoices", body: { note: "${operation}" } };
const SMALL = {
  name: "shop",
  start: { command: "serve", env: { PORT: "${port}", DB: "${postgres}" }, ready: "GET /" },
  operations: { order: { request: { path: "/orders" } } },
};

test.each([
  [true, { contract: "neutral", "contract.key.caseSensitive": "yes", "tables.ignore": "logs", "x-shared": 1 }],
  [true, { start: { command: "serve", env: ["PORT=${port}"], ready: "/health", replicas: "2" } }],
  [true, { operations: { order: { request: { method: "put", path: "/" }, success: 201 } } }],
  [true, { operations: { bill: { command: "bill", setup: { invoice: { request: DUE } } } } }],
  [false, { "tables.cuont": ["orders"] }],
  [false, { "tables.watch": "maybe" }],
  [false, { contract: 5 }],
  [false, { patienceMs: "2 months" }],
  [false, { operations: { order: { success: [201] } } }],
  [false, { operations: { order: { request: { method: "SEND", path: "/" } } } }],
])("the schema and the reader both say %s to %j", (isAccepted, keys) => {
  const file = { ...SMALL, ...keys };
  expect([isValid(file), isTarget(file)]).toEqual([isAccepted, isAccepted]);
});

test("the published schema refuses an unknown name at every level", () => {
  for (const [holder] of placesIn(reference)) {
    if (Array.isArray(holder) || !("method" in holder || "sql" in holder || "command" in holder || "name" in holder))
      continue;
    (holder as Record<string, unknown>)["unheardOf"] = 1;
    expect(isValid(reference)).toBe(false);
    delete (holder as Record<string, unknown>)["unheardOf"];
  }
});

/** Returns null for any other file, such as a compose file or a workflow. */
function kindOfFile(file: unknown): "target" | "client" | null {
  if (!isMap(file) || "mutate" in file) return null;
  if (["operations", "deliveries", "start", "urls"].some((key) => key in file)) return "target";
  return "command" in file ? "client" : null;
}

function isTarget(input: unknown): boolean {
  try {
    parseTarget(input, ".", () => new Failure("usage", "no target"));
    return true;
  } catch (error) {
    if (error instanceof Failure) return false;
    throw error;
  }
}

/** Returns the parent and the key of every value in a document. */
function placesIn(value: object): [object, PropertyKey][] {
  return Object.entries(value).flatMap(([name, inner]): [object, PropertyKey][] => [
    [value, name],
    ...(typeof inner === "object" && inner !== null ? placesIn(inner) : []),
  ]);
}
