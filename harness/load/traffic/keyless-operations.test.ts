import { expect, test } from "vitest";
import { partsOfObject } from "../../api/target/target-parts.ts";
import { contractOf } from "../../model/target/target.ts";
import { operationMixOf, weightsOf } from "./operation-mix.ts";

const setup = { invoice: { request: { path: "/invoices", body: { note: "${operation}" } }, value: "/id" } };
const request = { path: "/invoices/${invoice}/pay" };
const pay = { setup, request, once: "invoice" };
const order = { request: { path: "/orders", body: { note: "${operation}" } } };
const remind = { setup, request: { path: "/cron" }, scheduled: true };
const race = { related: { last: { setup, race: ["book", "book"] } } };

function mixOf(operations: object, others = {}, text?: string) {
  const [first, ...later] = partsOfObject({ name: "shop", urls: ["http://localhost:1"], operations, ...others });
  const weights = text === undefined ? undefined : weightsOf(text);
  return operationMixOf([first.target, ...later.map(({ target }) => target)], weights);
}

test("a load sends every operation with `once`, and a redirect is its success", () => {
  const { operations, target } = mixOf({ pay, void: { ...pay, success: [303] } });
  expect(operations.map(({ name, changedField }) => [name, changedField])).toEqual([
    ["pay", null],
    ["void", null],
  ]);
  expect(target.isRelated).toBeUndefined();
  expect(target.file.operations["pay"]?.success).toContain(302);
  expect(target.file.operations["void"]?.success).toEqual([303]);
});

test("beside an operation with a key, only that one keeps the contract of the file", () => {
  const { operations, target } = mixOf({ pay, order }, { contract: "stripe-v1" });
  expect(operations.map(({ name }) => name)).toEqual(["order", "pay"]);
  expect(contractOf(target, "order").key.placement).toHaveProperty("header");
  expect(contractOf(target, "pay")).toMatchObject({
    key: { placement: { path: "${key}" } },
    retentionMs: "undocumented",
  });
});

test("`effects` is read for a file without keys, and keeps `once` out of the usual load of another file", () => {
  const effects = { http: "GET /ledger", rows: "/rows", columns: { operation: "/operation" } };
  expect(mixOf({ pay }, { effects }).target.file.effects).toBeDefined();
  expect(mixOf({ order, pay }, { effects }).notes[0]).toMatch(/^the operation pay was not sent, because `effects`/);
  expect(mixOf({ order, pay }, { effects }, "pay").target.file.effects).toBeUndefined();
});

test("a scheduled run and a race are named with their reasons, and cannot be chosen", () => {
  const operations = { pay, remind, book: { request } };
  expect(mixOf(operations, race).notes).toEqual([
    expect.stringContaining("does not send the race last: what it may leave depends on its winners"),
    expect.stringContaining("does not send the scheduled run remind: each run handles whatever is due"),
  ]);
  expect(() => mixOf(operations, race, "remind")).toThrow("does not send the scheduled run remind");
});

test("a file with nothing to send is an error that gives each reason", () => {
  expect(() => mixOf({ remind, book: { request } }, race)).toThrow(/nothing that `load` can send\n.*last.*\n.*remind/);
});
