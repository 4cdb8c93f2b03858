import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Failure } from "../core/fail.ts";
import { mistakesIn, targetText } from "../dev/testing/target-text.ts";
import { contracts } from "../model/contracts/list.ts";
import { parseTarget, readTarget } from "./target-file.ts";

let directory = "";
beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), "idemproof-target-file-"));
});
afterAll(() => rm(directory, { recursive: true, force: true }));

test("a correct file is read with its defaults and its complete contract", async () => {
  await writeFile(join(directory, "target.yaml"), targetText({ rest: "contract: { leaseMs: 1000 }" }));
  const target = await readTarget(directory);
  expect(target.directory).toBe(directory);
  expect(target.contract).toMatchObject({ id: expect.stringMatching(/^neutral/), leaseMs: 1000 });
  expect(target.file.start).toMatchObject({ replicas: 2, readyMs: 20_000, prepareMs: 300_000 });
  expect(target.file.callers).toEqual({ anyone: { headers: {} } });
});

test("the example in the documentation has no mistakes", async () => {
  const example = `
name: orders-api
start:                          # left out when the service is already running at \`urls\`
  prepare: npm ci               # once
  command: node dist/server.js
  env: { PORT: "\${port}", DATABASE_URL: "\${postgres}", PROCESSOR_URL: "\${processor}", REDIS_URL: "\${redis}" }
  replicas: 2
  ready: GET /health
callers:                        # two or more, so that scopes can be tested
  alice: { headers: { authorization: "Bearer alice-token" } }
  bob:   { headers: { authorization: "Bearer bob-token" } }
operations:
  create-order:
    request: { method: POST, path: /orders, body: { amount: 1999, currency: usd, item: book, reference: "\${operation}" } }
    success: [201]
    outcome: [/amount, /currency, /item]          # fields that must be fingerprinted
    equal:   [ { currency: USD } ]                # spellings that mean the same
    invalid: { amount: -1 }
contract: { extends: strict, retentionMs: 2000, leaseMs: 1000 }
effects:  { sql: "select id, reference as operation, amount, currency from ledger", on: postgres }
records:  { sql: "select scope, key, state, recovery_point from idempotency_keys", on: postgres }
`;
  expect(await mistakesIn(example)).toEqual([]);
});

test("all mistakes are listed at once, in the order of the file", async () => {
  const mistakes = await mistakesIn(`name: my orders
start:
  command: node server.js
  env: { PORT: "\${prot}", URL: "\${postgres}" }
  replicas: 99
  raedy: GET /health
operations:
  create:
    request: { method: GET, path: orders, body: { amount: 1, id: "\${operation}" } }
    success: created
    outcome: [/amuont]
contract: { extends: strickt }
effects: { sql: select id as operation from ledger, on: oracle }
`);
  expect(mistakes).toEqual([
    '1:7: name: found "my orders", expected a name of ASCII letters, digits, dots, dashes and underscores',
    '2:1: start: found no ${port} in env or command, expected a line such as PORT: "${port}" in env: Idemproof sends its requests to that port',
    "4:16: start.env.PORT: found ${prot}, which Idemproof does not provide, expected one of ${port}, ${http2Port}, ${replica}, ${scratch}, ${files}, ${postgres}, ${mysql}, ${redis}, ${amqp}, ${processor}, ${failpoints}; did you mean port?",
    "5:13: start.replicas: found 99, expected a whole number from 1 to 16",
    '6:3: start.raedy: found the unknown name "raedy", expected one of directory, install, built, migrate, cache, prepare, seed, prepareMs, files, command, compose, env, beside, redeploy, baseline, replicas, ready, readyStatus, readyMs, sandbox, storeProxy, lines, toxiproxy, skipMigrations; did you mean ready?',
    '9:24: operations.create.request.method: found "GET", expected POST, PUT, PATCH, or DELETE. A GET needs `once` or `scheduled`, or must be a member of a group, as in `related: { order-paid: { same: [create, <delivery>] } }`',
    '9:35: operations.create.request.path: found "orders", expected a path such as /orders, without a host, and with %20 for a space',
    '10:14: operations.create.success: found "created", expected a list of at least 1, each element a status from 100 to 599',
    "11:15: operations.create.outcome.0: found /amuont, expected a field of request.body; did you mean /amount?",
    `12:22: contract.extends: found "strickt", expected one of ${contracts.map(({ id }) => id).join(", ")}; did you mean strict?`,
    '13:57: effects.on: found "oracle", expected postgres or mysql for Idemproof\'s database, a postgres:// or mysql:// URL, sqlite://<path>, or a list of these',
  ]);
});

test("mistakes beyond the first fifty are only counted", async () => {
  const mistakes = await mistakesIn(
    targetText({ rest: Array.from({ length: 70 }, (_, n) => `unknown${n}: 1`).join("\n") }),
  );
  expect(mistakes).toHaveLength(51);
  expect(mistakes.at(-1)).toBe("and 20 more");
});

test("an object gets the same messages as a file, without positions", () => {
  const messageFor = (input: unknown): string => {
    try {
      parseTarget(
        input,
        directory,
        (mistakes) => new Failure("usage", mistakes.map(({ message }) => message).join("\n")),
      );
      return "";
    } catch (error) {
      return (error as Error).message;
    }
  };
  const operations = { create: { request: { method: "POST", path: "/orders" }, success: [201] } };
  expect(messageFor({ name: "a", urls: ["http://localhost"], operations })).toBe("");
  expect(messageFor({ name: "a", urls: ["nonsense"], operations: { ...operations, x: 1 } })).toBe(
    'urls.0: found "nonsense", expected a URL such as http://localhost:3000\noperations.x: found 1, expected a map with request',
  );
});

test("a file with any small change is either read or its mistakes are listed", async () => {
  const whole = targetText({ more: '    outcome: [/amount]\n    equal: [{ raw: \'{ "id": "${operation}" }\' }]' });
  const pieces = [
    "",
    "\t",
    ":",
    "-",
    "[",
    "{",
    "}",
    "'",
    '"',
    "*a",
    "&a ",
    "<<: ",
    "!!",
    "null",
    "\n",
    "  ",
    "#",
    "9e999",
    "~",
  ];
  await fc.assert(
    fc.asyncProperty(fc.nat(whole.length), fc.nat(4), fc.constantFrom(...pieces), async (from, length, piece) => {
      for (const mistake of await mistakesIn(whole.slice(0, from) + piece + whole.slice(from + length))) {
        expect(mistake).toMatch(/found /);
      }
    }),
    { numRuns: 400 },
  );
});

test.each([
  ["openapi: 3.1.0\ninfo: { title: Orders }\npaths: {}", "found an OpenAPI document, expected a target file"],
  ["```yaml\nname: orders\n```", "1:1: found a Markdown fence (```), expected only the lines between the fences"],
  [targetText({ name: "name:\u00a0orders" }), "1:6: found a non-breaking space, expected an ordinary one"],
  [
    targetText({ more: "\u00a0\u00a0\u00a0\u00a0outcome: [/amount]" }),
    "found a non-breaking space, expected an ordinary one",
  ],
  [
    targetText({
      start: "start: { command: node\u00a0server.js, env: { PORT: '${port}', URL: '${postgres}' }, ready: GET / }",
    }),
    "2:19: start.command: found a non-breaking space, expected an ordinary one",
  ],
  [
    targetText({ rest: "callers: { alice: { headers: { authorization: Bearer\u00a0alice } } }" }),
    "found a text with a non-breaking space (U+00A0) at position 7, expected a header value of Latin characters on one line",
  ],
  [
    targetText({ more: "\toutcome: [/amount]" }),
    "7:1: found a tab, expected spaces: YAML is indented with spaces only",
  ],
  [targetText({ more: "    // mine" }), "7:5: found a comment that begins with //, expected one that begins with #"],
  ['{\n  // mine\n  "name": "orders"\n}', "2:3: found a comment that begins with //, expected one that begins with #"],
])("what was copied or mixed up is named: %j", async (text, words) => {
  const [first = "", ...others] = await mistakesIn(text);
  expect(first).toContain(words);
  expect(others).toEqual([]);
});

test("`contract: strict` is short for a contract that extends it", async () => {
  expect(await mistakesIn(targetText({ rest: "contract: strict" }))).toEqual([]);
  expect(await mistakesIn(targetText({ rest: "contract: strikt" }))).toEqual([
    expect.stringContaining("did you mean strict?"),
  ]);
});

test("an unknown name is a mistake in a header and a warning in a body, and its escape is neither", async () => {
  const header = (text: string): string =>
    targetText({ rest: `callers: { alice: { headers: { x-tenant: "${text}" } } }` });
  expect(await mistakesIn(header("${tenant}"))).toEqual([
    expect.stringContaining("found ${tenant}, which is not defined, expected ${env:NAME} for a variable"),
  ]);
  expect(await mistakesIn(header("$${tenant}"))).toEqual([]);
  const read = (id: string) => ({
    name: "a",
    urls: ["http://localhost:1"],
    operations: { create: { request: { method: "POST", path: "/", body: { id } }, success: [201] } },
  });
  const warningsFor = (id: string) => parseTarget(read(id), ".", () => new Failure("usage", "")).warnings;
  expect(warningsFor("${operaton}")).toEqual([expect.stringContaining("did you mean operation?")]);
  expect(warningsFor("$${operaton}")).toBeUndefined();
});
