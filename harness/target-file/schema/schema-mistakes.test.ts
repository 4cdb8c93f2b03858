import { expect, test } from "vitest";
import { type ChangedLines, mistakesIn, targetText } from "../../dev/testing/target-text.ts";
import { targetSchema } from "../../model/target/target.ts";

const NAMES = Object.keys(targetSchema.shape).join(", ");
const OPERATION_NAMES = Object.keys(targetSchema.shape.operations.unwrap().valueType.shape).join(", ");

test.each<[string, ChangedLines, string]>([
  [
    "at the top",
    { rest: "url: [http://localhost]" },
    `8:1: url: found the unknown name "url", expected one of ${NAMES}; did you mean urls?`,
  ],
  [
    "of another place",
    { rest: "leaseMs: 1000" },
    `8:1: leaseMs: found the unknown name "leaseMs", expected one of ${NAMES}; leaseMs belongs in contract`,
  ],
  [
    "in an operation",
    { more: "    sucess: [200]" },
    `7:5: operations.create.sucess: found the unknown name "sucess", expected one of ${OPERATION_NAMES}; did you mean success?`,
  ],
  [
    "in a contract's group",
    { rest: "contract: { inFlight: { retry-after: required } }" },
    '8:25: contract.inFlight.retry-after: found the unknown name "retry-after", expected one of answers, retryAfter; did you mean retryAfter?',
  ],
  [
    "in one of two forms",
    { rest: "records: { sql: select key from k, on: postgres, complete: [done] }" },
    '8:50: records.complete: found the unknown name "complete", expected one of sql, on, completed, fill; did you mean completed?',
  ],
  [
    "of an invariant",
    { rest: "contract: { levels: { at-most-one-efect: info } }" },
    '8:23: contract.levels.at-most-one-efect: found "at-most-one-efect", expected the id of an invariant; did you mean at-most-one-effect?',
  ],
])("the message for an unknown name %s suggests the right name or place", async (_, changes, expected) => {
  expect(await mistakesIn(targetText(changes))).toEqual([expected]);
});

test.each<[string, ChangedLines, string]>([
  [
    "effects of neither kind",
    { effects: "effects: {}" },
    "7:10: effects: found {}, expected a map with sql and on, or a map with http and columns, or a map with command",
  ],
  [
    "effects as text",
    { effects: "effects: select 1" },
    '7:10: effects: found "select 1", expected a map with sql and on, or a map with http and columns, or a map with command',
  ],
  [
    "effects without their database",
    { effects: "effects: { sql: select 1 }" },
    "7:1: effects.on: found nothing, expected postgres or mysql for Idemproof's database, a postgres:// or mysql:// URL, sqlite://<path>, or a list of these",
  ],
  [
    "books over HTTP without rows' columns",
    { effects: "effects: { http: GET /ledger }" },
    "7:1: effects.columns: found nothing, expected a map of JSON pointers",
  ],
  [
    "an outcome as text",
    { more: "    outcome: /amount /currency" },
    '7:14: operations.create.outcome: found "/amount /currency", expected a list of JSON pointers such as /amount, or a map of them',
  ],
  [
    "an outcome without its slash",
    { more: "    outcome: { amount: 2 }" },
    '7:16: operations.create.outcome.amount: found the name "amount", expected a JSON pointer such as /amount, or a pattern with one group such as <amount>(.*?)</amount>',
  ],
  [
    "a word instead of a list",
    { rest: "contract: { mismatch: refused }" },
    '8:23: contract.mismatch: found "refused", expected "undocumented", or a list of responses such as [409]',
  ],
  [
    "a status out of range",
    { rest: "contract: { mismatch: [422, 999] }" },
    "8:29: contract.mismatch.1: found 999, expected a status from 100 to 599",
  ],
  [
    "an answer without its status",
    { rest: "contract: { inFlight: { answers: [{ pointer: /code }] } }" },
    "8:35: contract.inFlight.answers.0.status: found nothing, expected a status from 100 to 599",
  ],
  [
    "a misspelt name in one of two forms",
    { rest: "contract: { key: { placement: { haeder: X } } }" },
    '8:33: contract.key.placement.haeder: found the unknown name "haeder", expected one of header, quoted; did you mean header?',
  ],
  [
    "a wrong word",
    { rest: "contract: { replay: { body: same, marker: none } }" },
    '8:29: contract.replay.body: found "same", expected "verbatim" or "current-state"',
  ],
  [
    "a header on two lines",
    { rest: 'callers: { alice: { headers: { x-tenant: "a\\nb" } } }' },
    "8:42: callers.alice.headers.x-tenant: found a text with a line break (U+000A) at position 2, expected a header value of Latin characters on one line",
  ],
  [
    "a body that is not JSON",
    { more: "    invalid: { amount: .nan }" },
    "7:24: operations.create.invalid.amount: found NaN, expected a JSON value",
  ],
  ["a name without a value", { rest: "callers:" }, "8:9: callers: found an empty value (null), expected a map"],
  [
    "a URL without its scheme",
    { start: "urls: [localhost:3000]", effects: "" },
    '2:8: urls.0: found "localhost:3000", expected a URL such as http://localhost:3000',
  ],
  [
    "a wrong name above a mistake",
    {
      operations: "operations:\n  Create:\n    request: { method: POST, path: '/o/${operation}' }",
      success: "    success: 201",
    },
    '4:3: operations.Create: found the name "Create", expected a name of lower-case letters, digits and dashes',
  ],
])("%s: the message names what was expected", async (_, changes, expected) => {
  expect(await mistakesIn(targetText(changes))).toContain(expected);
});

test("a mistake that aliases repeat is reported once, where it was written", async () => {
  const content = targetText({
    operations:
      "operations:\n  create: &create\n    request: { method: POST, path: /orders, body: { amount: 1, id: '${operation}' } }\n    invalidStatus: [40]",
    more: "  refund: { <<: *create, query: channel=phone }",
  });
  expect(await mistakesIn(content)).toEqual([
    "6:21: operations.create.invalidStatus.0: found 40, expected a status from 100 to 599",
  ]);
});
