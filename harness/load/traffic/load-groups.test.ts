import { expect, test } from "vitest";
import { parseTarget } from "../../target-file/target-file.ts";
import { operationMixOf, weightsOf } from "./operation-mix.ts";

const post = (path: string) => ({ request: { method: "POST", path, body: { note: "${operation}" } } });
const event = { webhook: "POST /hooks", id: "/id", body: { id: "${message}", order: "${order}" } };
const setup = { order: { request: { path: "/orders", body: {} }, value: "/id" } };
const written = {
  name: "shop",
  urls: ["http://localhost:1"],
  callers: { alice: { headers: { authorization: "Bearer alice-token" } } },
  operations: { order: post("/orders"), pay: post("/orders/${order}/pay"), cancel: post("/orders/${order}/cancel") },
  deliveries: { paid: event },
  related: { "order-paid": { setup, same: ["pay", "paid"] }, keyless: { setup, inOrder: ["pay", "cancel"] } },
};

function mixOf(text?: string, others = {}) {
  const partOf = (part: "deliveries" | "related" | null) =>
    parseTarget({ ...written, ...others }, ".", (mistakes) => expect.fail(JSON.stringify(mistakes)), part);
  const weights = text === undefined ? undefined : weightsOf(text);
  return operationMixOf([partOf(null), partOf("deliveries"), partOf("related")], weights);
}

test("a load sends each group beside the first operation, led by a delivery and with the setup of the group", () => {
  const { operations, target } = mixOf();
  expect(operations).toMatchObject([
    { name: "order", share: 0.5 },
    { name: "order-paid", group: { leader: "paid", hasAnyOrder: true } },
  ]);
  expect(target.file.operations["order-paid"]).toMatchObject({ request: { path: "/hooks" }, setup: { order: {} } });
});

test("a group without a keyed member is named, and cannot be chosen", () => {
  const why = "does not send the group keyless: its first member is no delivery";
  expect(mixOf().notes).toContainEqual(expect.stringContaining(why));
  expect(() => mixOf("keyless")).toThrow(why);
});

test("a group that the mix leaves out is named", () => {
  expect(mixOf("order").notes[0]).toMatch(/^the group order-paid was not sent, because --operation does not name it/);
});

test("`effects` keeps a group out of the usual load, and is not read if the group is chosen", () => {
  const effects = { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation" } };
  expect(mixOf(undefined, { effects }).notes[0]).toContain("was not sent, because `effects`");
  expect(mixOf("order-paid", { effects }).target.file.effects).toBeUndefined();
});
