import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readClient } from "../../clients/client-file.ts";
import { redirectWarnings } from "../../core/warning.ts";
import { mistakesIn } from "../../dev/testing/target-text.ts";
import { readTarget } from "../target-file.ts";

const CLEAN = `name: shop
start:
  command: node server.js
  env:
    PORT: "\${port}"
    VERSION: "1.10"
  replicas: 2
  readyMs: 90000
  ready: GET /health
operations:
  order:
    request:
      method: POST
      path: /orders
      headers: { tenant: "42" }
      body: { item: Café, zip: "01234", price: 10.5, gift: "yes", count: "2" }
    success: [200, 201]
    outcome: [/price]
contract: { key: { caseSensitive: true }, mismatch: [422] }
`;

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-as-meant-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

async function read(content: string | Buffer) {
  await writeFile(join(directory, "target.yml"), content);
  return (await readTarget(directory)).file;
}

function typed(clean: string, instead: string): string {
  expect(CLEAN).toContain(clean);
  return CLEAN.replace(clean, () => instead);
}

test.each([
  ["replicas: 2", 'replicas: "2"'],
  ["replicas: 2", "replicas: 02"],
  ["90000", "90_000"],
  ["90000", "90 S"],
  ["90000", "1 minute and 30 seconds"],
  ["GET /health", "/health"],
  ["GET /health", "get  /health"],
  ["POST", "post"],
  ["[200, 201]", "200, 201"],
  ["[200, 201]", '["200", "201"]'],
  ["[422]", "422"],
  ["[/price]", "/price"],
  ["true", "Yes"],
  ["true", '"true"'],
  ['"1.10"', "1.10"],
  ['"42"', "42"],
  ['"01234"', "01234"],
  ["10.5", "10.50"],
  ['"${port}"', "“${port}”"],
  ['PORT: "${port}"\n    VERSION: "1.10"', "- PORT=${port}\n    - VERSION=1.10"],
  ["name: shop", "$schema: target.schema.json\nx-shared: &shared 1\n\u200bname: shop"],
  ["[422] }\n", "[422] }\n---\n"],
])("%j may be typed as %j", async (clean, instead) => {
  expect(await read(typed(clean, instead))).toEqual(await read(CLEAN));
});

test("a body keeps its texts, also in a file that needs other readings", async () => {
  const { operations } = await read(typed("POST", "post"));
  expect(operations["order"]?.request.body).toEqual({
    item: "Café",
    zip: "01234",
    price: 10.5,
    gift: "yes",
    count: "2",
  });
});

test.each([
  ["UTF-16", Buffer.from(`\ufeff${CLEAN}`, "utf16le")],
  ["Windows-1252", Buffer.from(CLEAN, "latin1")],
])("a file may be saved as %s", async (_, bytes) => {
  expect(await read(bytes)).toEqual(await read(CLEAN));
});

test.each([
  ["replicas: 2", "replicas:2", "7:12: found no space after the colon"],
  ["replicas: 2", "replicas = 2", "7:12: found = after a name"],
  ["  replicas: 2", " replicas: 2", "7:1: found a wrong indentation"],
  ["replicas: 2", "env_file: .env", "`idemproof init --env-file FILE` copies"],
  ["replicas: 2", "cwd: ..", "did you mean directory?"],
  ["path: /orders", "url: /orders", "did you mean path?"],
  ["90000", "90,000", 'found "90,000", expected a whole number'],
  ['"1.10"', "${HOME}", "write ${env:HOME}"],
  ['"1.10"', "@latest", "found a value that begins with @, expected quotes"],
  ['"1.10"', '"C:\\Users"', "found a backslash within double quotes"],
  ["name: shop", "<<<<<<< HEAD\nname: shop", "1:1: found a mark of a merge conflict"],
])("%j typed as %j gets one message with the cause", async (clean, instead, words) => {
  expect(await mistakesIn(typed(clean, instead))).toEqual([expect.stringContaining(words)]);
});

test.each([
  ["server.js –port 1", "found a long dash"],
  ["server.js “a b”", "found a curly quote"],
])("the command %j gets a warning, and the file opens", async (instead, words) => {
  const warnings: string[] = [];
  using _ = redirectWarnings((text) => warnings.push(text));
  await read(typed("server.js", instead));
  expect(warnings).toEqual([expect.stringContaining(words)]);
});

test("a client file is read in the same way", async () => {
  await writeFile(join(directory, "client.yaml"), "tls: yes\nsuccess: 201\nslowMs: 2 s\n");
  expect((await readClient(directory)).file).toMatchObject({ tls: true, success: [201], slowMs: 2_000 });
});
