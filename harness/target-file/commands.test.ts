import { expect, test } from "vitest";
import { mistakesIn } from "../dev/testing/target-text.ts";

const START = 'start: { command: node server.js, env: { PORT: "${port}" }, ready: GET /health }';
const BILLING = `name: shop
${START}
operations:
  billing:
    setup: { invoice: { request: { path: /invoices, body: { note: "\${operation}" } }, value: /id } }
    command: node run.js
`;

test("a command needs no request", async () => {
  expect(await mistakesIn(BILLING)).toEqual([]);
});

test.each([
  ["a request too", `${BILLING}    request: { path: /run }\n`, /7:5: .*found both `request` and `command`/],
  ["no request", BILLING.replace("    command: node run.js\n", ""), /billing.request: found nothing, .*`command`/],
  ["a status", `${BILLING}    success: [200]\n`, /7:5: .*exit code 0 is its success. Remove `success`/],
  ["a key of requests", `${BILLING}    query: a=1\n`, /7:5: .*sends no request. Remove `query`/],
  ["`once`", `${BILLING}    once: invoice\n`, /7:5: .*a command is a scheduled run.* Remove `once`/],
  ["no schedule", `${BILLING}    scheduled: false\n`, /7:5: .*Remove `scheduled`/],
  ["no setup", BILLING.replace(/ {4}setup.*\n/, ""), /5:14: operations.billing.command: found no `setup`/],
  ["a step", BILLING.replace("run.js", "run.js ${invoice}"), /6:14: .*\$\{invoice\}.*handles whatever is due/],
  ["a database", BILLING.replace("run.js", "run.js ${postgres}"), /6:14: .*write one such as \$DATABASE_URL/],
  ["urls", BILLING.replace(START, "urls: [http://localhost:3000]"), /6:14: .*expected `start` instead of `urls`/],
  ["a stack", BILLING.replace(START, "start: { compose: { service: app, port: 80 }, ready: GET / }"), /inside a stack/],
  ["no text", BILLING.replace("node run.js", "[node, run.js]"), /6:14: .*expected a shell command such as/],
])("a command with %s is one mistake, with its line and its fix", async (_, text, expected) => {
  expect(await mistakesIn(text)).toEqual([expect.stringMatching(expected)]);
});

const SEEDED = `name: shop
${START}
operations:
  invoice:
    setup: { plan: { command: "./add-plan \${operation}", value: '(\\d+)' } }
    request: { method: POST, path: "/plans/\${plan}/invoice" }
    once: plan
`;

test("a step of a setup may be a command", async () => {
  expect(await mistakesIn(SEEDED)).toEqual([]);
});

test.each([
  ["a key", SEEDED.replace("    once: plan\n", ""), /only the setup of an operation with `once` or `scheduled`/],
  ["a request too", SEEDED.replace("plan: {", "plan: { request: { path: /a },"), /`request` beside `command`/],
  ["another placeholder", SEEDED.replace("${operation}", "${key}"), /expected only \$\{operation\} in a command/],
  ["urls", SEEDED.replace(START, "urls: [http://localhost:3000]"), /no `start.command`/],
])("a step with a command and %s is a mistake", async (_, text, expected) => {
  expect(await mistakesIn(text)).toEqual([expect.stringMatching(expected)]);
});
