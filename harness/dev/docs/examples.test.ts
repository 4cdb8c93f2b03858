/**
 * Checks the manual's target files and client files with our parser and with the published schemas. `README.md` in this
 * folder says how the kind of a code block is recognised.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { readClient } from "../../clients/client-file.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { PROJECT } from "../testing/command.ts";
import { schemaErrors } from "../testing/published-schemas.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";

type Keys = Record<string, unknown>;

const pages = readdirSync(join(PROJECT, "docs"), { recursive: true, encoding: "utf8" })
  .flatMap((name) => (name.endsWith(".md") ? `docs/${name}` : []))
  .concat("README.md")
  .map((path) => ({ path, text: readFileSync(join(PROJECT, path), "utf8") }));

const BLOCK = /^( *)```ya?ml\b.*\n([\s\S]*?)^\1```/gm;
/** Top-level keys that workflows and compose files have, but our own files do not. */
const FOREIGN_KEYS = ["jobs", "services"];

const examples = pages.flatMap(({ path, text }) =>
  [...text.matchAll(BLOCK)]
    .map(([, , yaml = ""], index) => ({ path, number: index + 1, yaml }))
    .filter(({ yaml }) => !isForeign(parse(yaml))),
);

/** Whether the YAML belongs to another tool. A top-level list holds the steps of a workflow. */
function isForeign(value: Keys): boolean {
  return Array.isArray(value) || FOREIGN_KEYS.some((key) => key in value);
}

const REQUEST = { path: "/orders", body: { amount: 1999, reference: "${operation}" } };
const ENV = { PORT: "${port}", DATABASE_URL: "${postgres}" };

test.each(examples)("example $number of $path has no mistakes", async ({ yaml }) => {
  const withUrl = yaml.replace("${env:DATABASE_URL}", "postgres://127.0.0.1/orders");
  const keys = parse(withUrl.replaceAll(/\$\{env:\w+\}/g, "a-secret"), { merge: true }) as Keys;
  const isClient = "command" in keys;
  const typed = parse(yaml, { merge: true }) as Keys;
  expect(isClient ? schemaErrors("client", typed) : schemaErrors("target", completed(typed))).toEqual([]);
  const directory = await temporaryFiles({
    "file.yaml": stringify(isClient ? keys : completed(keys)),
    "app.template": "",
    "compose.yaml": "",
    "customers.csv": "token,amount\na-token,1999\n",
    "package-lock.json": "",
    "migrations/1.sql": "",
  });
  await expect((isClient ? readClient : readTarget)(join(directory, "file.yaml"))).resolves.toBeDefined();
});

/** Completes an excerpt of a target file with the keys that it omits. */
function completed(part: Keys): Keys {
  if ("urls" in part) return part;
  const { start = {}, operations = {}, dependencies = {} } = part as Record<string, Keys | undefined>;
  const stands = Object.keys(dependencies).map((name) => [name, `\${dependency.${name}}`]);
  const env = { ...ENV, ...Object.fromEntries(stands), ...(start["env"] as Keys) };
  const named = Object.entries(Object.keys(operations).length > 0 ? operations : { order: {} });
  return {
    name: "example",
    ...part,
    start: { ready: "GET /", ...("compose" in start ? start : { command: "./server", ...start, env }) },
    operations: Object.fromEntries(named.map(([name, keys]) => [name, withRequest(keys as Keys)])),
  };
}

function withRequest(operation: Keys): Keys {
  return "command" in operation ? operation : { request: REQUEST, ...operation };
}
