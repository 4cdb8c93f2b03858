import { expect, test } from "vitest";
import { parse } from "yaml";
import { Failure } from "../../core/fail.ts";
import { mistakesIn } from "../../dev/testing/target-text.ts";
import { secretsOf } from "../../model/target/secrets.ts";
import type { Part } from "../parts.ts";
import { parseTarget } from "../target-file.ts";

const SHOP = `name: shop
urls: [http://localhost:3000]
callers: { alice: { headers: { authorization: Bearer of-alice } }, bob: {} }
operations:
  checkout: { request: { method: POST, path: /checkout, body: { note: "\${operation}" } } }
  return-page: { request: { method: GET, path: "/return?order=\${order}" } }
deliveries:
  paid: { webhook: POST /hook, id: /id, body: { order: "\${order}" } }
  created: { webhook: POST /hook, id: /id, body: { plan: "\${operation}" } }
  cancelled: { webhook: POST /hook, id: /id, body: { plan: "\${operation}" } }
related:
  order-paid:
    setup: { order: { request: { path: /checkout, body: { note: "\${operation}" } }, value: /id } }
    same: [return-page, paid]
  subscription:
    inOrder: [created, cancelled]
    read: { path: "/plans/\${operation}", headers: { x-api-key: key-of-the-admin } }
`;

const partOf = (text: string, part: Part | null) =>
  parseTarget(parse(text), ".", (mistakes) => new Failure("usage", JSON.stringify(mistakes)), part);

test("each part of a file has what can be tested in it", () => {
  const [first, deliveries, related] = ([null, "deliveries", "related"] as const).map((part) => partOf(SHOP, part));
  expect(first).toMatchObject({ alsoHas: "deliveries", hasGroups: true });
  expect(first?.warnings).toBe(undefined);
  expect(Object.keys(first?.file.operations ?? {})).toEqual(["checkout"]);
  expect(Object.keys(deliveries?.file.operations ?? {})).toEqual(["paid", "created"]);
  expect(related).toMatchObject({ isRelated: true, onlyMembers: ["cancelled", "return-page"] });
});

test("a delivery has the setup of its group, which the first caller sends with the key of the operations", () => {
  const { file, contract, setupContract } = partOf(SHOP, "deliveries");
  expect(Object.keys(file.operations["paid"]?.setup ?? {})).toEqual(["order"]);
  expect(Object.keys(file.callers)).toEqual(["alice"]);
  expect([contract.key.placement, setupContract?.id]).toEqual([{ body: "/id" }, "neutral"]);
});

test.each([
  ["needs the group's setup", '{ request: { method: POST, path: "/orders/${order}/refund" } }', "[paid, refund]"],
  [
    "has a step that needs the group's setup",
    '{ setup: { line: { request: { path: "/orders/${order}/lines" }, value: /id } }, request: { method: POST, path: "/lines/${line}" } }',
    "[paid, refund]",
  ],
  ["follows another member", '{ request: { method: POST, path: "/plans/${operation}/refund" } }', "[created, refund]"],
])("an operation that %s is sent only by its group", (_, refund, members) => {
  const group = members.includes("paid") ? "same: [return-page, paid]" : "inOrder: [created, cancelled]";
  const text = `${SHOP}contract: neutral\n`
    .replace("deliveries:", () => `  refund: ${refund}\ndeliveries:`)
    .replace(group, `inOrder: ${members}`)
    .replace(/ {2}return-page:.*\n/, (line) => (members.includes("paid") ? "" : line));
  expect(Object.keys(partOf(text, null).file.operations)).toEqual(["checkout"]);
  expect(partOf(text, "related").onlyMembers).toContain("refund");
});

test("the header of a read request is a secret", () => {
  expect(secretsOf(partOf(SHOP, "related").file)).toContain("key-of-the-admin");
});

test.each([
  ["[return-page, paid]", "[return-page, payd]", /^14:25: .*unknown name "payd".*did you mean paid\?/],
  ["[created, cancelled]", "[created]", /^16:14: .*found 1 member, expected at least 2: add another/],
  ["[created, cancelled]", "[created, created]", /^16:24: .*"created" twice/],
  ["inOrder: [created, cancelled]", "", /^15:3: .*none of `same`, `inOrder`, and `race`/],
  ["    inOrder:", "    same: [created, paid]\n    inOrder:", /^15:3: .*both `same` and `inOrder`.*two groups/],
  ['{ order: "${order}" }', "{ order: 7 }", /^8:3: .*no shared object, expected \$\{operation\} or \$\{order\}/],
  ['{ order: "${order}" }', '{ id: "evt_${operation}" }', /^8:3: .*no shared object/],
  ['{ order: "${order}" }', '{ order: "${ordr}" }', /^8:3: .*\$\{ordr\}, which is not defined.*did you mean order\?/],
  ["/plans/${operation}", "/plans", /^17:5: .*no shared object/],
  [", value: /id } }", " } }", /^13:14: .*found no value/],
  ["[return-page, paid]", "[checkout, paid]", /^6:\d+: .*A GET needs .* or must be a member of a group/],
])("%s as %s is one mistake, with its line and its fix", async (right, wrong, message) => {
  expect(await mistakesIn(SHOP.replace(right, () => wrong))).toEqual([expect.stringMatching(message)]);
});

test("a marker that the setup never sends names no shared object", async () => {
  const text = SHOP.replace('{ order: "${order}" }', () => '{ order: "${operation}" }').replace(
    'body: { note: "${operation}" } }, value',
    "body: {} }, value",
  );
  expect(await mistakesIn(text)).toEqual([expect.stringMatching(/^8:3: .*which related.order-paid.setup never sends/)]);
});

test("requests that take whatever their setup has made due need not name it", async () => {
  const text = `name: shop
urls: [http://localhost:3000]
operations: { cron: { request: { path: /cron } }, run: { request: { path: /run } } }
related:
  both: { setup: { item: { request: { path: /items, body: { note: "\${operation}" } } } }, same: [cron, run] }
`;
  expect(partOf(text, "related").file.related?.["both"]?.same).toEqual(["cron", "run"]);
  const oneNamesIt = text.replace("/run }", () => '"/run/${operation}" }');
  expect(await mistakesIn(oneNamesIt)).toEqual([expect.stringMatching(/operations.cron: found no shared object/)]);
});

test("a member may name its object by a further value of a step of its group", () => {
  const text = SHOP.replace("value: /id }", "value: /id, more: { page: { value: /page } } }");
  expect(partOf(text.replace("return?order=${order}", "return?order=${page}"), null).warnings).toBe(undefined);
});
