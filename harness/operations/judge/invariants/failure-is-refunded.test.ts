import { expect, test } from "vitest";
import { CHARGE, callAt, withOutbound } from "../../../dev/testing/call-history.ts";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import { ledgerOf } from "../ledger/ledger.ts";
import { invariantsFor } from "../overload.ts";
import { failureIsRefunded, refundNotes } from "./failure-is-refunded.ts";
import { invariants } from "./list.ts";

const REFUND = { dependency: "pay", route: "POST /refunds", noun: "refund" };
const point = { nth: 1, of: 1, isAwaited: true, isNamed: true };
const undoings = { create: [{ charge: { ...CHARGE, ...point }, undo: { ...REFUND, ...point }, perCharge: 1 }] };
const refund = (ms: number, changes: Partial<OutboundCall> = {}) => callAt(ms, { ...REFUND, ...changes });
const failed = refund(8, { result: "failed", cut: "before" });

function historyOf(calls: OutboundCall[], { last = answer(410), isWaitOver = true, honoursKeys = true } = {}) {
  const sketch = new HistorySketch().attempt({ payload: { kind: "compensated" } }, 0, 20, last);
  const compensation = { undoings, ...(isWaitOver && { waitedMs: 6_000 }) };
  return withOutbound(sketch, { calls, compensation }, { dependencies: { pay: { honoursKeys, atMostOnce: false } } });
}

function found(...given: Parameters<typeof historyOf>) {
  const verdict = failureIsRefunded.check(historyOf(...given));
  return verdict.result === "fail" ? verdict.violations.map(({ kind }) => kind).join() : verdict.result;
}

test("each charge needs one refund, however often the calls are tried", () => {
  expect(found([callAt(5), failed, refund(9), refund(10, { result: "replayed" })])).toBe("pass");
  expect(found([callAt(5), refund(6), callAt(7), refund(9)])).toBe("pass");
  expect(found([callAt(5), failed])).toBe("never-refunded");
  expect(found([callAt(5), callAt(7), refund(9)])).toBe("never-refunded");
  expect(found([callAt(5), refund(6), refund(9)])).toBe("refunded-twice");
});

test("a missing refund is undecided while its request or the wait for it goes on, or if a refund has no tie", () => {
  expect(found([callAt(5), failed], { last: answer(409, {}, { "retry-after": "1" }) })).toBe("inconclusive");
  expect(found([callAt(5), failed], { isWaitOver: false })).toBe("inconclusive");
  const { tie: _, ...untied } = refund(9);
  expect(found([callAt(5), untied])).toBe("inconclusive");
});

test("Redis can lose the job of a refund only before the refund is overdue", () => {
  const withEviction = (ms: number) => {
    const sketch = new HistorySketch().attempt({ payload: { kind: "compensated" } }, 0, 20, answer(410));
    const outbound = { calls: [callAt(5), failed], compensation: { undoings, waitedMs: 6_000 } };
    return failureIsRefunded.check(withOutbound(sketch.fault("store-evicts", {}, ms, ms + 1), outbound)).result;
  };
  expect([5_000, 7_000].map(withEviction)).toEqual(["inconclusive", "fail"]);
});

test("without keys, only a lost response excuses a second refund, and a note says so", () => {
  const calls = [callAt(5), refund(6, { cut: "after" }), refund(9)];
  expect(found(calls, { honoursKeys: false })).toBe("pass");
  expect(refundNotes(historyOf(calls, { honoursKeys: false })).join()).toContain("atMostOnce");
  expect(found(calls)).toBe("refunded-twice");
  expect(found([callAt(5), refund(6), refund(9)], { honoursKeys: false })).toBe("refunded-twice");
});

test("the ledger does not take the charge of such a request for the effect of a refusal", () => {
  expect(ledgerOf(historyOf([callAt(5), refund(9)]))).toEqual([]);
});

test("beside such a request, a plain one is still checked for its effect", () => {
  const ids = invariantsFor(historyOf([]), invariants).map(({ id }) => id);
  expect(ids).toEqual(expect.arrayContaining(["acknowledged-effect-exists", "one-downstream-operation"]));
  expect(ids).not.toContain("replay-is-identical");
});
