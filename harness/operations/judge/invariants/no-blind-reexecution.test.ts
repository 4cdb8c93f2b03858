import { expect, test } from "vitest";
import { agreesWith, historiesWith, variedContract } from "../../../dev/testing/arbitrary-history.ts";
import { answer, type CallSketch, effect, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { isForgotten, requestsOf, resultOf } from "../../../dev/testing/naive.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { contracts } from "../../../model/contracts/list.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import { judge } from "../judge.ts";
import { noBlindReexecution } from "./no-blind-reexecution.ts";

const asked = { levels: { "no-blind-reexecution": "must" } } as const;
const check = (sketch: HistorySketch) => noBlindReexecution.check(sketch.contract(asked).build());
const charge = { endpoint: "charge" };
const retried = () => new HistorySketch().attempt(charge, 0, 20, lost).attempt(charge, 30, 50).books([]);
const after = (...results: CallSketch["result"][]) => check(retried().account(results.map((result) => ({ result }))));

test("a second call without a status query is a violation, whatever the result of the first", () => {
  for (const first of ["charged", "declined", "failed"] as const) {
    expect(after(first, "replayed").result, first).toBe("fail");
  }
  expect(after("failed", "unknown", "failed", "charged")).toMatchObject({
    result: "fail",
    checked: 1,
    violations: [{ attempts: ["a1", "a2"], actual: "a second call, charged, after the first" }],
  });
});

test("one call, and a second after a status query, are right", () => {
  expect(after("charged")).toEqual({ result: "pass", checked: 1 });
  expect(after("failed", "unknown", "charged", "found")).toEqual({ result: "pass", checked: 1 });
});

test("a query may be logged before its call, and counts for only one call", () => {
  expect(after("unknown", "charged", "replayed").result).toBe("pass");
  expect(after("query-in-flight", "in-flight", "charged").result).toBe("pass");
  expect(after("unknown", "charged", "replayed", "replayed").result).toBe("fail");
  expect(after("in-flight", "charged").result).toBe("fail");
  expect(after("in-flight", "charged", "found").result).toBe("fail");
});

test("of several operations under one marker each calls on its own", () => {
  const shared = retried().attempt({ ...charge, operation: "twin", reference: "op", key: "twin" }, 60, 70);
  expect(check(shared.account([{ result: "charged" }, { result: "charged" }])).result).toBe("skip");
});

test("without a processor it is excused, and a retry after retention may call again", () => {
  expect(check(retried())).toMatchObject({ result: "skip", excused: true });
  const late = new HistorySketch()
    .contract({ retentionMs: 40 })
    .attempt(charge, 0, 20)
    .attempt(charge, 30, 50)
    .books([]);
  expect(check(late.account([{ result: "charged" }, { result: "charged" }])).result).toBe("skip");
});

test("no profile forbids to send the same key again", () => {
  for (const contract of contracts) {
    const blind = retried()
      .contract(contract)
      .account([{ result: "failed" }, { result: "charged" }]);
    const { result } = judge(historyOf(blind.events()), [noBlindReexecution]).invariants[0] ?? {};
    expect([contract.id, result]).toEqual([contract.id, "skip"]);
  }
});

test("the outcome of a declined call is known", () => {
  const sketch = (declined: "stored" | "released") =>
    new HistorySketch()
      .contract({ ...asked, stored: { ...strict.stored, declined: [declined] } })
      .attempt({ endpoint: "charge" }, 0, 20, answer(402))
      .attempt({ endpoint: "charge" }, 30, 50)
      .account([{ result: "declined" }, { result: "charged" }])
      .books([effect("op")])
      .build();
  expect(noBlindReexecution.check(sketch("released"))).toEqual({ result: "pass", checked: 1 });
  expect(noBlindReexecution.check(sketch("stored")).result).toBe("fail");
});

test("agrees with a brute-force checker", () => {
  agreesWith(
    noBlindReexecution,
    (history) => {
      if (!history.calls.known) return history.calls.absent ? "skip" : "inconclusive";
      let checked = 0;
      let violated = 0;
      for (const { reference } of history.operations) {
        if (requestsOf(history, reference) > 1) continue;
        if (isForgotten(history, reference)) continue;
        const calls = history.calls.value.get(reference) ?? [];
        const isOver = JSON.stringify(history.contract.stored.declined) === '["stored"]';
        const letter = ({ result }: OutboundCall) =>
          result === "read" ? "q" : result === "declined" && !isOver ? "d" : "c";
        const order = calls.map(letter).join("");
        if (!/[cd]/.test(order)) continue;
        checked += 1;
        // The caller must query between two calls, unless the first was declined.
        const needed = (part: string) => part.replaceAll("q", "").match(/c(?=[cd])/g)?.length ?? 0;
        const asked = (part: string) => part.match(/q/g)?.length ?? 0;
        const parts = [...order].map((_, index) => order.slice(0, index + 1));
        if (parts.some((part) => needed(part) > asked(part))) violated += 1;
      }
      return resultOf(violated, checked);
    },
    2_000,
    historiesWith({ contract: variedContract.map((contract) => ({ ...contract, ...asked })) }),
  );
});
