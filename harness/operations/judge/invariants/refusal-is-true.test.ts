import { describe, expect, test } from "vitest";
import { callAt, withOutbound } from "../../../dev/testing/call-history.ts";
import { answer, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { reconciled } from "../../../dev/testing/reconciled.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import { type ContractOverrides, contractOverridesSchema, extendContract } from "../../../model/target/contract.ts";
import type { Outcome } from "../../../model/target/operation.ts";
import { judge } from "../judge.ts";
import { invariants } from "./list.ts";
import { refusalIsTrue } from "./refusal-is-true.ts";

const under = (written: Partial<Record<keyof ContractOverrides, unknown>> = {}) =>
  new HistorySketch().contract(extendContract(strict, contractOverridesSchema.parse(written)));

function harmIn(sketch: HistorySketch) {
  const verdict = refusalIsTrue.check(sketch.build());
  return verdict.result === "fail" ? verdict.violations[0].harm : verdict.result;
}

const exists = answer(422, { message: "Payment already exists" });
const noFunds = answer(400, { code: "insufficient_funds" });

describe("after a failure", () => {
  const retried = (last: Outcome, sketch = under()) =>
    sketch.attempt({}, 0, 10, answer(500)).attempt({ persistent: true }, 20, 30, last);

  test("a final refusal without an effect fails permanently, and so does its key", () => {
    const sketch = retried(exists).books([]);
    expect(harmIn(sketch)).toBe("fails-for-good");
    expect(reconciled(sketch.build()).counts).toMatchObject({ "failed-for-good": 1, lost: 0, refused: 0 });
  });

  test("a payment without its order is named as a part of the operation", () => {
    const sketch = retried(exists)
      .books([])
      .totals({ payments: "1" }, [effect("op", { payments: "1" })]);
    expect(refusalIsTrue.check(sketch.build())).toMatchObject({
      violations: [
        { harm: "fails-for-good", attempts: ["a1", "a2"], message: expect.stringContaining("0 effects, payments: 1") },
      ],
    });
  });

  test("a final refusal of an operation that took effect is a wrong response", () => {
    expect(harmIn(retried(exists).books([effect("op")]))).toBe("wrong-answer");
  });

  test.each([
    [400, "duplicate request", "fails-for-good"],
    [409, "payment already exists", "fails-for-good"],
    [409, "a request with this key already exists", "pass"],
    [400, "request in progress", "pass"],
  ])("a listed %i that says '%s' to the end: %s", (status, error, harm) => {
    const sketch = under({ inFlight: { answers: [status] }, leaseMs: "undocumented" });
    expect(harmIn(retried(answer(status, { error }), sketch).books([]))).toBe(harm);
  });

  test("a decline of the provider, expired credentials, and a later success are no harm", () => {
    expect(
      harmIn(
        retried(answer(402))
          .account([{ result: "declined" }])
          .books([]),
      ),
    ).toBe("skip");
    for (const status of [401, 403, 408, 429]) expect(harmIn(retried(answer(status)).books([]))).toBe("pass");
    expect(
      harmIn(
        retried(exists)
          .attempt({}, 40, 50)
          .books([effect("op")]),
      ),
    ).toBe("pass");
  });
});

test("a request that is refused from its first attempt, without an effect, is no harm", () => {
  expect(harmIn(under().attempt({}, 0, 10, noFunds).attempt({}, 20, 30, noFunds).books([]))).toBe("pass");
});

describe("a payout that ends with 402, because its provider has refused the call", () => {
  const rejected = answer(402, { status: "rejected" });
  const refusedAt = (ms: number, reference = "op") =>
    callAt(ms, { result: "refused", key: reference, tie: { reference, endpoint: "create", by: "name" } });
  const afterFailure = () => under().attempt({}, 0, 10, answer(500)).attempt({}, 20, 30, rejected);
  const fails = (sketch: HistorySketch, ...calls: OutboundCall[]) =>
    refusalIsTrue.check(withOutbound(sketch.books([]), { calls })).result === "fail";

  test("is true, also if the first response was lost", () => {
    expect(fails(under().attempt({}, 0, 10, lost).attempt({}, 20, 30, rejected), refusedAt(5))).toBe(false);
  });

  test("is true after a failure, if the provider refuses an undisturbed payout too", () => {
    const sketch = afterFailure().attempt({ operation: "other", key: "other" }, 40, 50, rejected);
    expect(fails(sketch, refusedAt(25), refusedAt(45, "other"))).toBe(false);
  });

  test("is true if the refused call names no operation, and this one was in flight", () => {
    const { tie: _, ...untied } = refusedAt(15);
    const sketch = under().attempt({}, 0, 10, lost).attempt({}, 20, 30, rejected).books([]);
    const resultOf = (at: number) =>
      refusalIsTrue.check(withOutbound(sketch, { calls: [{ ...untied, at }], uncertain: ["op"] })).result;
    expect([resultOf(15_000), resultOf(35_000)]).toEqual(["skip", "fail"]);
  });

  test("fails if only the retry of a failed request makes an invalid call", () => {
    expect(fails(afterFailure(), refusedAt(25))).toBe(true);
  });

  test("fails if the provider has refused a repeat of a call that took effect", () => {
    expect(fails(afterFailure(), callAt(3), refusedAt(5))).toBe(true);
  });
});

describe("a duplicate of a success", () => {
  const code = (status: number, value: unknown) => [{ status, pointer: "/code", value }];
  const raced = (sketch: HistorySketch, outcome: Outcome) =>
    sketch
      .attempt({}, 0, 20)
      .attempt({}, 1, 19, outcome)
      .books([effect("op")]);

  test.each([
    ["undocumented", noFunds, "wrong-answer"],
    [[400], noFunds, "wrong-answer"],
    [[409], answer(403, { code: "quota" }), "wrong-answer"],
    [code(409, "wait"), answer(409, { code: "sold_out" }), "wrong-answer"],
    [code(400, 704), answer(400, { code: 704 }), "pass"],
    [[400], answer(400, { code: "duplicate_request" }), "pass"],
    ["undocumented", answer(400, { code: "request_in_progress" }), "pass"],
    ["undocumented", answer(400, {}, { "retry-after": "1" }), "pass"],
    ["undocumented", answer(409), "pass"],
  ])("with inFlight.responses %j, case %#", (answers, outcome, harm) => {
    expect(harmIn(raced(under({ inFlight: { answers } }), outcome))).toBe(harm);
  });

  test("may get the 409 of a mismatch while the first request runs, but not after it", () => {
    const sketch = () => under({ inFlight: { answers: "undocumented" }, mismatch: [409] });
    expect(harmIn(raced(sketch(), answer(409)))).toBe("pass");
    expect(harmIn(raced(sketch(), answer(201)).attempt({}, 30, 40, answer(409)))).toBe("wrong-answer");
  });

  test("counts as a success with the code that means 'already done', and with no other", () => {
    const later = (value: string) =>
      under({ replay: { statuses: code(409, "done"), marker: null } })
        .attempt({}, 0, 10)
        .attempt({}, 20, 30, answer(409, { code: value }))
        .books([effect("op")], { records: [{ key: "key", state: "completed" }] });
    expect(judge(historyOf(later("done").events()), invariants).result).toBe("pass");
    expect(judge(historyOf(later("sold_out").events()), invariants).result).toBe("fail");
  });
});

describe("when new operations get the same refusal", () => {
  const fresh = { operation: "fresh", key: "0c6c1a52-7c1f-4c56-9a39-0d3e5f1b2a47" };
  const judged = (sketch: HistorySketch, refusal = noFunds) =>
    judge(historyOf(sketch.attempt(fresh, 50, 60, refusal).events()), [refusalIsTrue]);
  const failed = () => under().attempt({}, 0, 10, lost).attempt({}, 20, 30, noFunds).books([]);

  test("a refused retry is inconclusive, and the reason says what to do", () => {
    const { result, scenarios } = judged(failed());
    expect(result).toBe("inconclusive");
    expect(scenarios[0]?.reasons[0]).toMatch(/insufficient_funds.*quota.*used up/);
    expect(scenarios[0]?.reconciliation?.counts.lost).toBe(0);
  });

  test("another refusal excuses nothing", () => {
    expect(judged(failed(), answer(400, { code: "closed" })).result).toBe("fail");
  });

  test("the operation that used up the funds must still get its success", () => {
    expect(
      judged(
        under()
          .attempt({}, 0, 10)
          .attempt({}, 20, 30, noFunds)
          .books([effect("op")]),
      ).result,
    ).toBe("fail");
  });
});

test.each([
  ["2", "duplicated"],
  ["0", "lost"],
  ["1", "exactly-once"],
])("a key whose total is %s instead of 1 counts as %s", (quantity, counted) => {
  const sketch = under()
    .attempt({}, 0, 10)
    .attempt({}, 20, 30)
    .books([effect("op")]);
  expect(reconciled(sketch.totals({ quantity: "1" }, [effect("op", { quantity })]).build()).counts).toMatchObject({
    [counted]: 1,
  });
});
