import { expect, test } from "vitest";
import { type ChangedLines, mistakesIn, targetText } from "../../dev/testing/target-text.ts";

test.each<[string, ChangedLines, string]>([
  [
    "neither `start` nor `urls`",
    { start: "", effects: "" },
    "1:1: found neither `start` nor `urls`, expected `start` (Idemproof starts the service) or `urls` (it is already running)",
  ],
  [
    "both `start` and `urls`",
    { rest: "urls: [http://localhost]" },
    "8:7: urls: found both `start` and `urls`, expected `start` (Idemproof starts the service) or `urls` (it is already running)",
  ],
  [
    "a file without operations",
    { operations: "operations: {}", success: "" },
    "3:13: operations: found an empty map, expected at least one operation",
  ],
  [
    "a command that does not learn its port",
    { start: "start: { command: node server.js, env: { URL: '${postgres}' }, ready: GET / }" },
    '2:1: start: found no ${port} in env or command, expected a line such as PORT: "${port}" in env: Idemproof sends its requests to that port',
  ],
  [
    "a variable of the shell, written as a name of the lab",
    { start: "start: { command: 'node ${HOME}/s.js ${port} ${postgres}', ready: GET / }" },
    "2:19: start.command: found ${HOME}, which Idemproof does not provide, expected one of ${port}, ${http2Port}, ${replica}, ${scratch}, ${files}, ${postgres}, ${mysql}, ${redis}, ${amqp}, ${processor}, ${failpoints}; for a variable of the shell write $HOME",
  ],
  [
    "a name that only replicas have, in prepare",
    { start: "start: { prepare: 'migrate ${port}', command: 'run ${port} ${postgres}', ready: GET / }" },
    "2:19: start.prepare: found ${port}, which only replicas have, expected only names of databases such as ${postgres} here",
  ],
  [
    "a target that does not learn Idemproof's database",
    { start: "start: { command: 'run ${port}', ready: GET / }" },
    "7:57: effects.on: found postgres, a database that Idemproof starts, expected ${postgres} in start.env or start.command too, so that the service uses it",
  ],
  [
    "Idemproof's database for a service that is already running",
    { start: "urls: [http://localhost]" },
    "7:57: effects.on: found postgres, a database that Idemproof starts, expected a postgres:// URL: Idemproof does not start this service",
  ],
  [
    "the lab's second port for a service that is already running",
    { start: "urls: [http://localhost]", effects: 'http2: "${http2Port}"' },
    "7:8: http2: found ${http2Port}, expected URLs: Idemproof does not start this service",
  ],
  [
    "a second port that the service does not learn",
    { rest: 'http2: "${http2Port}"' },
    "8:8: http2: found no ${http2Port} in start.env or start.command, expected it there: the service must listen on that port too",
  ],
  [
    "effects that cannot be found by a reference",
    { operations: "operations:\n  create:\n    request: { method: POST, path: /orders, body: { id: '${order}' } }" },
    '5:5: operations.create.request: found ${order} and no ${operation} in path or body, expected a field such as note: "${operation}" that the service stores: `effects` returns it in the column `operation`',
  ],
  [
    "a spelling that drops the reference",
    { more: "    equal: [{ raw: '{\"amount\":1}' }]" },
    "7:13: operations.create.equal.0: found no ${operation}, expected it as in request.body",
  ],
  [
    "a field beside raw",
    { more: "    invalid: { raw: '{', amount: 1 }" },
    "7:14: operations.create.invalid: found amount beside raw, expected raw alone: it is the whole body",
  ],
  [
    "an outcome that is not in the body",
    { more: "    outcome: [/total]" },
    "7:15: operations.create.outcome.0: found /total, expected a field of request.body",
  ],
  [
    "an outcome of an inherited name",
    { more: "    outcome: [/__proto__/toString]" },
    "7:15: operations.create.outcome.0: found /__proto__/toString, expected a field of request.body",
  ],
  [
    "an outcome with the same value as the body",
    { more: "    outcome: { /amount: 1 }" },
    "7:25: operations.create.outcome./amount: found the value of request.body, expected another valid value",
  ],
  [
    "an outcome that the harness cannot change",
    {
      operations:
        "operations:\n  create:\n    request: { method: POST, path: /orders, body: { tags: [a], id: '${operation}' } }",
      more: "    outcome: [/tags]",
    },
    "7:15: operations.create.outcome.0: found /tags, which is a list, expected another valid value for it: `outcome` as a map such as { /tags: … }",
  ],
  [
    "an outcome of a body that is not JSON",
    {
      operations: "operations:\n  create:\n    request: { method: POST, path: /orders, body: 'id=${operation}' }",
      more: "    outcome: [/id]",
    },
    "7:15: operations.create.outcome.0: found /id, expected a field of request.body, which is not a JSON object: name a field of other text by a pattern such as <amount>(.*?)</amount>",
  ],
  [
    "a number that a double cannot hold",
    { more: "    invalid: { amount: 9007199254740993 }" },
    "7:24: operations.create.invalid.amount: found a number beyond 2^53, which is read as 9007199254740992, expected it in quotes. To send it as a number, write the whole body as JSON in quotes, or use { raw: … }",
  ],
  [
    "a key in the body of a request without one",
    {
      operations: "operations:\n  create:\n    request: { method: POST, path: '/orders/${operation}' }",
      rest: "contract: { key: { placement: { body: /key } } }",
    },
    '5:5: operations.create.request: found no JSON object as body, expected one: the contract puts the key at "/key" in the body',
  ],
  [
    "books over HTTP without a column",
    { rest: "records: { http: GET /keys, columns: { key: /k } }" },
    "8:38: records.columns: found no column state, expected one with the record's state",
  ],
])("%s is a mistake", async (_, changes, expected) => {
  expect(await mistakesIn(targetText(changes))).toContain(expected);
});

test.each<[string, ChangedLines, string]>([
  [
    "a baseline that leads the usual way",
    { more: "    baseline: {}" },
    "7:15: operations.create.baseline: found an empty map, expected path or headers, which switch off the handling of keys",
  ],
  [
    "a second start that equals the first",
    {
      start:
        "start: { command: node server.js, env: { PORT: '${port}', URL: '${postgres}' }, ready: GET /health, baseline: {} }",
    },
    "2:111: start.baseline: found an empty map, expected command or env, which switch off the handling of keys",
  ],
  [
    "a name in the second start that Idemproof does not provide",
    {
      start:
        "start: { command: node server.js, env: { PORT: '${port}', URL: '${postgres}' }, ready: GET /health, baseline: { env: { URL: '${postgras}' } } }",
    },
    "found ${postgras}, which Idemproof does not provide",
  ],
  [
    "a baseline whose effects cannot be found",
    {
      operations:
        "operations:\n  create:\n    request: { method: PUT, path: '/orders/${operation}' }\n    baseline: { path: /plain }",
    },
    'found "/plain", expected ${operation} in it as in request.path, since the body has none',
  ],
])("%s is a mistake too", async (_, changes, words) => {
  expect((await mistakesIn(targetText(changes))).join("\n")).toContain(words);
});

test("a baseline can be another path, another header, or a second start", async () => {
  const file = (start: string, more: string): string => targetText({ start, more });
  const start = "start: { command: node server.js, env: { PORT: '${port}', URL: '${postgres}' }, ready: GET /health";
  expect(await mistakesIn(file(`${start} }`, "    baseline: { path: /plain/orders, headers: { keys: off } }"))).toEqual(
    [],
  );
  expect(await mistakesIn(file(`${start}, baseline: { env: { KEYS: off } } }`, ""))).toEqual([]);
  expect(await mistakesIn(file(`${start}, baseline: { command: node plain.js } }`, ""))).toEqual([]);
});
