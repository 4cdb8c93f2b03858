import { expect, test } from "vitest";
import { agreesWith, oneKeyHistory } from "../../../dev/testing/arbitrary-history.ts";
import { type AttemptSketch, answer, HistorySketch, lost } from "../../../dev/testing/history-builder.ts";
import { followers, mismatched, resultOf, statusOf, succeeded } from "../../../dev/testing/naive.ts";
import type { Outcome, Payload } from "../../../model/target/operation.ts";
import { everyOutcomeFieldIsFingerprinted } from "./every-outcome-field-is-fingerprinted.ts";

const check = (sketch: HistorySketch) => everyOutcomeFieldIsFingerprinted.check(sketch.build());
const amount: AttemptSketch = { payload: { kind: "changed", field: "/amount" } };
const pair = (side: "first" | "second", index = 0): AttemptSketch => ({ payload: { kind: "pair", index, side } });
const after = (outcome: Outcome, sketch = amount, first: AttemptSketch = {}) =>
  new HistorySketch().attempt(first, 10, 20).attempt(sketch, 30, 40, outcome);

test("a changed field that gets a success is a violation that names it, once", () => {
  const sketch = after(answer(201, { id: 1 }))
    .attempt({ key: "2" }, 10, 20)
    .attempt({ ...amount, key: "2" }, 30, 40);
  expect(check(sketch)).toEqual({
    result: "fail",
    checked: 2,
    violations: [
      {
        kind: "not-refused",
        message: "changing /amount alone was not refused as a mismatch: a2 (201) succeeded after a1 (201)",
        expected: "422",
        actual: '201 {"id":1}',
        key: "key",
        attempts: ["a1", "a2"],
      },
    ],
  });
});

test("each field of each endpoint is reported separately", () => {
  const item: AttemptSketch = { payload: { kind: "changed", field: "/item" } };
  const sketch = after(answer(201)).attempt(item, 50, 60).attempt({ endpoint: "refund" }, 10, 20);
  expect(check(sketch.attempt({ endpoint: "refund", ...amount }, 30, 40))).toMatchObject({
    violations: [{ attempts: ["a1", "a2"] }, { attempts: ["a1", "a3"] }, { attempts: ["a4", "a5"] }],
  });
});

test("a mismatch is right", () => {
  expect(check(after(answer(422)))).toEqual({ result: "pass", checked: 1 });
  expect(check(after(answer(422), amount, { payload: { kind: "spelling", name: "spaced" } })).result).toBe("pass");
});

test("the two requests of a pair are two requests, whichever comes first", () => {
  expect(check(after(answer(201), pair("second"), pair("first")))).toMatchObject({
    violations: [
      { message: "the second request of pair 1 was not refused as a mismatch: a2 (201) succeeded after a1 (201)" },
    ],
  });
  expect(check(after(answer(201), pair("first"), pair("second"))).result).toBe("fail");
  expect(check(after(answer(422), pair("second"), pair("first"))).result).toBe("pass");
});

test.each<[string, AttemptSketch, AttemptSketch]>([
  ["another reference too", { ...amount, operation: "other" }, {}],
  ["another field too", amount, { payload: { kind: "changed", field: "/item" } }],
  ["every field", { payload: { kind: "other" } }, {}],
  ["nothing", amount, amount],
  ["a pair from the plain request", pair("second"), {}],
  ["one pair from another", pair("second", 1), pair("first", 0)],
  ["nothing within a pair", pair("first"), pair("first")],
])("what differs in %s shows nothing of a single field", (_, second, first) => {
  for (const status of [201, 422]) expect(check(after(answer(status), second, first)).result).toBe("skip");
});

test.each<[string, HistorySketch]>([
  ["in flight with its owner", new HistorySketch().attempt({}, 10, 20).attempt(amount, 15, 30)],
  ["without an owner", new HistorySketch().attempt({}, 10, 20, lost).attempt(amount, 30, 40)],
  ["after retention", after(answer(201)).contract({ retentionMs: 30 })],
  ["under a malformed key", after(answer(201), { ...amount, malformed: "too-long" })],
  ["in a conflict", after(answer(409))],
  ["in a server error", after(answer(500))],
  ["with a lost answer", after(lost)],
])("a change %s is not judged", (_, sketch) => {
  expect(check(sketch)).toMatchObject({ result: "skip", excused: false });
});

test("a field whose every other value was refused as invalid was never looked at", () => {
  const refused = after(answer(400)).attempt({ payload: { kind: "changed", field: "/item" } }, 50, 60, answer(422));
  expect(check(refused)).toEqual({
    result: "inconclusive",
    reason:
      "every request with a changed /amount of create was refused as invalid: give another valid value in `outcome`",
  });
  expect(check(after(answer(400), pair("second"), pair("first")))).toEqual({
    result: "inconclusive",
    reason: "pair 1 of create was refused as invalid every time: give two valid requests in `different`",
  });
});

test("that does not apply after a judged try, a try that was not refused, or another violation", () => {
  const again = (sketch: HistorySketch, outcome: Outcome, payload?: Payload) =>
    sketch.attempt(payload ? { payload } : amount, 50, 60, outcome);
  expect(check(again(after(answer(400)), answer(422)))).toEqual({ result: "pass", checked: 1 });
  expect(check(again(after(answer(400)), answer(500))).result).toBe("skip");
  const item: Payload = { kind: "changed", field: "/item" };
  expect(check(again(after(answer(400)), answer(201), item)).result).toBe("fail");
});

test("a status that means both is a mismatch", () => {
  expect(check(after(answer(400)).contract({ mismatch: [{ status: 400 }] }))).toEqual({ result: "pass", checked: 1 });
});

test("without a fingerprint or a documented mismatch it is skipped and excused", () => {
  for (const silence of [{ fingerprint: "none" }, { mismatch: "undocumented" }] as const) {
    expect(check(after(answer(201)).contract(silence))).toMatchObject({ result: "skip", excused: true });
  }
});

test("a service that promises a mismatch must compare each field of `outcome`, but no look-alike value", () => {
  const unknown = { fingerprint: "undocumented" } as const;
  expect(check(after(answer(201)).contract(unknown)).result).toBe("fail");
  const sign: AttemptSketch = {
    payload: { kind: "changed", field: "/amount", variation: "sign" },
    body: '{"amount":-10}',
  };
  expect(check(after(answer(201), sign)).result).toBe("fail");
  expect(check(after(answer(201), sign).contract(unknown))).toMatchObject({ result: "skip", excused: true });
});

test("agrees with a brute-force checker", () => {
  agreesWith(
    everyOutcomeFieldIsFingerprinted,
    (history) => {
      const { fingerprint, mismatch } = history.contract;
      if (fingerprint === "none" || mismatch === "undocumented") return "skip";
      const seen: { thing: string; verdict: "right" | "wrong" | "invalid" | "open" }[] = [];
      for (const { owner, later } of followers(history)) {
        const [one, two] = [owner.attempt, later.attempt];
        if (one.reference !== two.reference || statusOf(later) === 0) continue;
        const isPair =
          one.payload.kind === "pair" && two.payload.kind === "pair" && one.fingerprint !== two.fingerprint;
        const isChange = ["original", "spelling"].includes(one.payload.kind) && two.payload.kind === "changed";
        if (!isChange && (!isPair || fingerprint === "undocumented")) continue;
        const thing = JSON.stringify([two.endpoint, isPair ? [one.payload, two.payload] : two.payload]);
        const verdict = succeeded(later)
          ? "wrong"
          : mismatched(history, later)
            ? "right"
            : statusOf(later) === 400
              ? "invalid"
              : "open";
        seen.push({ thing, verdict });
      }
      if (seen.some(({ verdict }) => verdict === "wrong")) return "fail";
      for (const { thing } of fingerprint === "undocumented" ? [] : seen) {
        if (seen.every((one) => one.thing !== thing || one.verdict === "invalid")) return "inconclusive";
      }
      return resultOf(0, seen.filter(({ verdict }) => verdict === "right").length);
    },
    4_000,
    oneKeyHistory,
  );
});

const fraction: AttemptSketch = {
  payload: { kind: "changed", field: "/amount", variation: "fraction" },
  body: '{"amount":10.4}',
};
const ownKey = { operation: "alone", key: "alone" };

test("a value similar to the plain one is a violation only if the service distinguishes the two", () => {
  const confused = () => after(answer(201, { amount: 10 }), fraction);
  expect(check(confused().attempt({ ...fraction, ...ownKey }, 50, 60, answer(201, { amount: 10 }))).result).toBe(
    "skip",
  );
  expect(check(confused().attempt({ ...fraction, ...ownKey }, 50, 60, answer(201, { amount: 10.4 })))).toMatchObject({
    violations: [
      { message: "changing /amount alone (fraction) was not refused as a mismatch: a2 (201) succeeded after a1 (201)" },
    ],
  });
  const inCents = [{ operation: "alone", columns: { amount: "1040" } }];
  expect(
    check(
      confused()
        .attempt({ ...fraction, ...ownKey }, 50, 60)
        .books(inCents),
    ).result,
  ).toBe("fail");
});

test("a value that looks like the plain one may be refused as invalid every time", () => {
  const scaled: AttemptSketch = { payload: { kind: "changed", field: "/amount", variation: "scale" } };
  const sketch = after(answer(422)).attempt(scaled, 50, 60, answer(400));
  expect(check(sketch)).toEqual({ result: "pass", checked: 1 });
});
