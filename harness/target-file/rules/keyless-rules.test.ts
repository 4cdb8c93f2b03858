import { expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { mistakesIn } from "../../dev/testing/target-text.ts";
import { parseTarget } from "../target-file.ts";

const SHOP = `name: shop
urls: [http://localhost:3000]
callers: { ann: { headers: { x-user: ann } }, ben: { headers: { x-user: ben } } }
operations:
  pay:
    setup: { invoice: { request: { path: /invoices, body: { note: "\${operation}" } }, value: /id } }
    request: { path: "/invoices/\${invoice}/pay" }
    once: invoice
  remind:
    setup: { notice: { request: { path: /notices, body: { note: "\${operation}" } } } }
    request: { method: GET, path: /cron/remind }
    scheduled: true
  early: { request: { path: "/hosts/\${host}/early" } }
  late: { request: { path: "/hosts/\${host}/late" }, caller: ben }
related:
  seat:
    setup: { host: { request: { path: /hosts, body: { name: "\${operation}" } }, value: /id } }
    race: [early, late]
    winners: 1
`;

test.each([
  ["", ""],
  ["[early, late]", "[early, late, late]"],
  ["scheduled: true", "scheduled: yes"],
  ["winners: 1", 'winners: "1"'],
])("%s may be written as %s", async (right, other) => {
  expect(await mistakesIn(SHOP.replace(right, () => other))).toEqual([]);
});

test.each([
  ["once: invoice", "once: invoce", /^8:\d+: .*step of `setup`: write `once: invoice`/],
  ["once: invoice", "once: ${invoice}", /^8:\d+: .*write `once: invoice`$/],
  ["once: invoice", "once: true", /^8:\d+: .*expected the name of a step of `setup`, such as `once: invoice`$/],
  ["once: invoice", "once: operation", /^8:\d+: .*no \$\{operation\} in the request/],
  ["/invoices/${invoice}/pay", "/pay", /^8:\d+: .*no \$\{invoice\} in the request.*`scheduled: true`/],
  ["once: invoice", "once: invoice\n    scheduled: true", /^8:\d+: .*`scheduled` too/],
  ["scheduled: true", "scheduled: 0 3 * * *", /^12:\d+: .*expected true.*starts the job itself/],
  [/ {4}setup: \{ notice.*\n/, "", /^11:\d+: .*no `setup`, expected the requests that make an item due/],
  ["[early, late]", "[early, late, remind]", /^12:\d+: .*related\.seat.*repeats a scheduled run itself/],
  ["[early, late]", "[early, lat]", /^18:\d+: .*unknown name "lat"/],
  ["caller: ben", "caller: bem", /^14:\d+: .*unknown name "bem".*ann, ben/],
  ["winners: 1", "winners: 3", /^19:\d+: .*expected at most 2/],
  ["winners: 1", "winners: 0", /^19:\d+: .*found 0/],
  ["race:", "same:", /^19:\d+: .*no `race` beside it/],
  ["  seat:", "  pay:", /^\d+:\d+: .*rename the group/],
] as const)("%s as %s is one mistake, with its line and its fix", async (right, wrong, message) => {
  expect(await mistakesIn(SHOP.replace(right, () => wrong))).toEqual([expect.stringMatching(message)]);
});

test("a race of one says how to get a second member", async () => {
  const text = SHOP.replace(/ {2}late:.*\n/, "").replace("[early, late]", "[early]");
  expect(await mistakesIn(text)).toEqual([expect.stringMatching(/^17:\d+: .*or write its name twice/)]);
});

test("each action gets a group with the steps that it needs, also from its race", () => {
  const written = parse(SHOP.replace("caller: ben }", "caller: ben, once: host }"));
  const { file } = parseTarget(written, ".", (mistakes) => new Failure("usage", JSON.stringify(mistakes)), null);
  const steps = Object.entries(file.related ?? {}).map(([name, { setup = {} }]) => `${name}: ${Object.keys(setup)}`);
  expect(steps).toEqual(["seat: host", "pay: invoice", "remind: notice", "late: host"]);
});
