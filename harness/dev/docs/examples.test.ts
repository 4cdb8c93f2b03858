/** The target files and client files in the manual have no mistakes. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { readClient } from "../../target-file/client-file.ts";
import { readTarget } from "../../target-file/target-file.ts";
import { PROJECT } from "../testing/command.ts";
import { temporaryFiles } from "../testing/temporary-files.ts";

type Keys = Record<string, unknown>;

const pages = ["start", "guides", "reference"]
  .flatMap((folder) => readdirSync(join(PROJECT, "docs", folder)).map((name) => `docs/${folder}/${name}`))
  .filter((path) => path.endsWith(".md"))
  .concat("README.md")
  .map((path) => ({ path, text: readFileSync(join(PROJECT, path), "utf8") }));

/** A list is a step of a workflow. */
const examples = pages.flatMap(({ path, text }) =>
  [...text.matchAll(/^```yaml\n([^-][\s\S]*?)^```/gm)].map(([, yaml = ""], index) => ({
    path,
    number: index + 1,
    yaml,
  })),
);

const REQUEST = { path: "/orders", body: { amount: 1999, reference: "${operation}" } };
const ENV = { PORT: "${port}", DATABASE_URL: "${postgres}" };

test.each(examples)("example $number of $path has no mistakes", async ({ yaml }) => {
  const withUrl = yaml.replace("${env:DATABASE_URL}", "postgres://127.0.0.1/orders");
  const keys = parse(withUrl.replaceAll(/\$\{env:\w+\}/g, "a-secret")) as Keys;
  const isClient = "command" in keys;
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

/** Adds what a part of a target file leaves out. */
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
    operations: Object.fromEntries(named.map(([name, keys]) => [name, { request: REQUEST, ...(keys as Keys) }])),
  };
}
