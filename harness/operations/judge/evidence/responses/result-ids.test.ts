import { expect, test } from "vitest";
import { answer, effect, HistorySketch } from "../../../../dev/testing/history-builder.ts";
import { neutral } from "../../../../model/contracts/neutral.ts";
import { atMostOneEffect } from "../../invariants/at-most-one-effect.ts";
import { hasSeveralIds } from "./relevance.ts";

/** `result` numbers the executions, and `attempt` the responses. */
type Service = (result: number, attempt: number) => object;

const byId: Service = (result) => ({ transactionId: `tx_000${result}`, cached: false });
const byReceipt: Service = (result) => ({ receipt: `R-00000${result}` });

/** Three operations, each with a retry in turn, and then overlapping duplicates with these results. */
function sketch(service: Service, results: readonly number[], status = 201): HistorySketch {
  const history = new HistorySketch().contract(neutral);
  for (const result of [1, 2, 3])
    for (const at of [result * 10, result * 10 + 5])
      history.attempt(
        { operation: `op${result}`, key: `k-${result}` },
        at,
        at + 1,
        answer(status, service(result, at)),
      );
  for (const [index, result] of results.entries())
    history.attempt({}, 100 + index, 110 + index * 10, answer(status, service(result, 100 + index)));
  return history;
}

function check(given: HistorySketch) {
  const history = given.build();
  const { effects } = history;
  return atMostOneEffect.check({ ...history, effects: effects.known ? effects : { ...effects, absent: true } });
}

test("without ground truth, two ids for one key are two executions", () => {
  expect(check(sketch(byId, [4, 4, 5]))).toMatchObject({
    result: "fail",
    violations: [{ kind: "several-results", harm: "twice", attempts: ["a7", "a9"], actual: "tx_0004 and tx_0005" }],
  });
  const counting: Service = (result, attempt) => ({ id: result, account_id: 9, request_id: `req-000${attempt}` });
  expect(check(sketch(counting, [4, 5])).result).toBe("fail");
});

test("a field without the name of an id needs three values", () => {
  expect(check(sketch(byReceipt, [4, 5])).result).toBe("skip");
  expect(check(sketch(byReceipt, [4, 5, 6])).result).toBe("fail");
});

test.each<[string, Service]>([
  ["a new id beside a number that stays", (result, attempt) => ({ id: attempt, position: Math.min(result, 4) })],
  ["a request id that replays repeat", (result) => ({ requestId: `req-0000${result}` })],
  ["a time", (result) => ({ updated: `2026-01-01T10:00:0${result}Z` })],
  ["a balance", (result) => ({ balance: result * 100 })],
  ["a state beside an id that stays", (result) => ({ id: Math.min(result, 4), etag: `etag-000${result}` })],
])("%s proves no second execution, and no check", (_, service) => {
  expect(check(sketch(service, [4, 5, 6])).result).toBe("skip");
});

test.each<[string, Service]>([
  ["every response", (_, attempt) => ({ id: attempt })],
  ["one retry", (result, attempt) => ({ step_id: attempt === 35 ? 99 : result })],
])("a new id in %s is a second object only if the status says so", (_, service) => {
  const results = [201, 200, 202].map((status) => check(sketch(service, [4, 5, 6], status)).result);
  expect(results).toEqual(["fail", "skip", "skip"]);
});

test("a 200 presents an object if its id stands beside the values of the request, and a 201 by its Location", () => {
  const twice = (status: number, bodyOf: (id: number) => object, hasLocation = false) => {
    const history = new HistorySketch().withoutContract();
    for (const id of [1, 2]) {
      const headers = hasLocation ? { location: `/orders/${id}` } : {};
      history.attempt({ body: '{"amount":1999}' }, id * 10, id * 10 + 1, answer(status, bodyOf(id), headers));
    }
    return check(history).result;
  };
  expect(twice(200, (id) => ({ data: { id, amount: 1999 } }))).toBe("fail");
  expect(twice(200, (id) => ({ id, data: { amount: 1999 } }))).toBe("skip");
  expect(twice(201, () => ({}), true)).toBe("fail");
});

test.each([
  ["a key that another user has used", { key: "k-1", caller: "bob" }],
  ["a long key that the service accepts", { malformed: "too-long" }],
] as const)("%s must protect its request", (_, sent) => {
  const after = (id: number) =>
    check(
      sketch(byId, [])
        .attempt(sent, 100, 101, answer(201, byId(4, 0)))
        .attempt(sent, 110, 111, answer(201, byId(id, 0))),
    ).result;
  expect([after(4), after(5)]).toEqual(["skip", "fail"]);
});

test("after the key has expired, or a fault may have undone the first result, another id is no duplicate", () => {
  expect(check(sketch(byId, [4, 5]).contract({ retentionMs: 15 })).result).toBe("skip");
  expect(check(sketch(byId, [4, 5]).fault("store-restarts", {}, 112, 114)).result).toBe("skip");
  expect(check(sketch(byId, [4, 5]).paused(0, 102, 114)).result).toBe("fail");
});

test("ground truth outweighs the responses", () => {
  const effects = ["op1", "op2", "op3", "op"].map((marker) => effect(marker));
  expect(check(sketch(byId, [4, 5]).books(effects)).result).toBe("pass");
});

test("a new id in each response leaves the run open under any name, unless another id stays", () => {
  const isOpen = (service: Service): boolean => {
    const history = sketch(service, []).build();
    return hasSeveralIds({ ...history, run: { ...history.run, books: { effects: false, records: false } } });
  };
  expect(isOpen((_, attempt) => ({ transfer: { transferId: attempt, accountId: 7 } }))).toBe(true);
  expect(isOpen((result, attempt) => ({ transferId: result, lookupId: attempt }))).toBe(false);
  expect(isOpen((_, attempt) => ({ payment_request_id: attempt }))).toBe(true);
  expect(isOpen((_, attempt) => ({ ok: true, tookMs: attempt }))).toBe(true);
  expect(isOpen((result, attempt) => ({ payment_request_id: result, tookMs: attempt }))).toBe(false);
  expect(isOpen((result, attempt) => ({ request_id: result, transferId: attempt }))).toBe(true);
});
