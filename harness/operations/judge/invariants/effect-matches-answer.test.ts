import { expect, test } from "vitest";
import { agreesWith } from "../../../dev/testing/arbitrary-history.ts";
import { type AttemptSketch, answer, effect, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { idOf, isForgotten, mayShowAnother, resultOf, succeeded } from "../../../dev/testing/naive.ts";
import { strict } from "../../../model/contracts/strict.ts";
import type { Contract } from "../../../model/target/contract.ts";
import { effectMatchesAnswer } from "./effect-matches-answer.ts";

const check = (sketch: HistorySketch) => effectMatchesAnswer.check(sketch.build());
/** One completed operation and its one effect. */
const pair = (body: unknown, columns: Readonly<Record<string, string>>) =>
  new HistorySketch().attempt({}, 0, 5, answer(201, body)).books([effect("op", columns)]);
const withText = (text: string, digest?: string) =>
  ({
    kind: "responded",
    status: 201,
    headers: {},
    body: { text, bytes: text.length, ...(digest === undefined ? {} : { digest }) },
  }) as const;

test("a response whose values no effect has is a violation that shows both", () => {
  expect(check(pair({ amount: 10, currency: "usd", more: 1 }, { amount: "20", currency: "USD", id: "7" }))).toEqual({
    result: "fail",
    checked: 1,
    violations: [
      {
        kind: "response-without-its-effect",
        message: "a1 (201) returned amount 10, currency usd, but no stored effect of op has these values",
        expected:
          "an effect with amount 10, currency usd (fields and columns are matched by name, unless `operations.*.answer` maps them)",
        actual: "amount 20, currency USD",
        key: "key",
        attempts: ["a1"],
      },
    ],
  });
});

test("the response to an accepted invalid body is not compared, because its row may lack the marker", () => {
  const sketch = new HistorySketch()
    .attempt({ payload: { kind: "invalid" } }, 0, 5, answer(201, { id: "unmarked" }))
    .attempt({}, 10, 15, answer(201, { id: "marked" }))
    .books([effect("op", { id: "marked" })]);
  expect(check(sketch).result).toBe("pass");
});

test.each<[unknown, string]>([
  [10, "10.00"],
  ["10", "10.0"],
  ["010", "10"],
  [1e-7, "0.0000001"],
  [1000, "1e3"],
  [0, "-0.0"],
  [-1.5, "-1.50"],
  [0.1, "0.1"],
  ["USD", "usd  "],
  [true, "true"],
  ["9007199254740993", "9007199254740993"],
])("%j in the response is %j in the database", (shown, held) => {
  expect(check(pair({ value: shown }, { value: held }))).toEqual({ result: "pass", checked: 1 });
});

test.each<[unknown, string]>([
  [10, "100"],
  [10, "1"],
  [10, "-10"],
  [10, ""],
  [1.5, "15"],
  ["9007199254740993", "9007199254740992"],
  ["usd", "eur"],
  [true, "false"],
])("%j in the response is not %j in the database", (shown, held) => {
  expect(check(pair({ value: shown }, { value: held })).result).toBe("fail");
});

test.each<[string, unknown, string]>([
  ["an object", { cents: 1 }, "1"],
  ["null", null, "1"],
  ["a time in the books", 1700000000, "2026-12-01T00:00:00.000Z"],
  ["a time in the answer", "2026-12-01 00:00:00", "1700000000"],
  ["an integer beyond what JSON.parse keeps", 2 ** 53, "9007199254740993"],
  ["a round number that JSON.parse may have made round", 1e20, "100000000000000000001"],
  ["a fraction beyond what JSON.parse keeps", 0.1 + 0.2, "0.3"],
])("%s is not compared", (_, shown, held) => {
  expect(check(pair({ value: shown }, { value: held })).result).toBe("skip");
});

test("a column that holds a time in any effect is not compared in the others", () => {
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, answer(201, { settled: 17, id: 1 }))
    .books([effect("op", { id: "1", settled: "" }), effect("op", { id: "2", settled: "2026-12-01T00:00:00Z" })]);
  expect(check(sketch)).toEqual({ result: "pass", checked: 1 });
});

test("the service's own mapping goes before equal names", () => {
  const sketch = (amount: number) =>
    new HistorySketch()
      .answers({ cents: "/charge/amount" })
      .attempt({}, 0, 5, answer(201, { id: 1, charge: { amount } }))
      .books([effect("op", { id: "99", cents: "5" })]);
  expect(check(sketch(5))).toEqual({ result: "pass", checked: 1 });
  expect(check(sketch(6)).result).toBe("fail");
});

test("names with the characters of a pointer are names", () => {
  expect(check(pair({ "a/b~c": 1 }, { "a/b~c": "2" })).result).toBe("fail");
});

test("one matching effect is enough, but it must match in all columns", () => {
  const sketch = (...effects: [string, string][]) =>
    new HistorySketch()
      .attempt({}, 0, 5, answer(201, { id: 1, amount: 5 }))
      .books(effects.map(([id, amount]) => effect("op", { id, amount })));
  expect(check(sketch(["2", "5"], ["1", "5"])).result).toBe("pass");
  expect(check(sketch(["2", "5"], ["1", "6"])).result).toBe("fail");
});

test("many effects of one marker are searched as a few are", () => {
  const held = Array.from({ length: 50 }, (_, index) => effect("op", { id: String(index), amount: "5.00" }));
  const sketch = (...ids: string[]) => {
    const history = new HistorySketch();
    for (const [index, id] of ids.entries()) history.attempt({}, index, index + 1, answer(201, { id, amount: 5 }));
    return history.books(held);
  };
  expect(check(sketch("7", "49.0", "0"))).toEqual({ result: "pass", checked: 3 });
  expect(check(sketch("7", "50"))).toMatchObject({
    checked: 2,
    violations: [{ attempts: ["a2"], actual: "id 0, amount 5.00; id 1, amount 5.00; id 2, amount 5.00 and 47 more" }],
  });
});

test("each distinct response of an operation is compared once, and one violation is enough", () => {
  const sketch = new HistorySketch();
  for (const [index, id] of [1, 1, 2, 3].entries()) sketch.attempt({}, index * 10, index * 10 + 5, answer(201, { id }));
  expect(check(sketch.books([effect("op", { id: "1" })]))).toMatchObject({
    checked: 2,
    violations: [{ attempts: ["a3"] }],
  });
});

test("only complete JSON responses of successes with an effect are compared", () => {
  const held = [effect("op", { id: "1" })];
  const one = (outcome: ReturnType<typeof answer>) => new HistorySketch().attempt({}, 0, 5, outcome).books(held);
  expect(check(one(withText('{"id":2}', "digest")))).toMatchObject({ result: "skip", excused: true });
  expect(check(one(withText("<id>2</id>"))).result).toBe("skip");
  expect(check(one(withText("2"))).result).toBe("skip");
  expect(check(one(answer(409, { id: 2 }))).result).toBe("skip");
  expect(check(new HistorySketch().attempt({}, 0, 5, answer(201, { id: 2 })).books([])).result).toBe("skip");
});

test("the effect of a changed payload may be in the database under another marker", () => {
  const changed = { payload: { kind: "changed", field: "/reference" } } as const;
  const sketch = new HistorySketch()
    .attempt({}, 0, 5, answer(201, { id: 1 }))
    .attempt(changed, 6, 9, answer(201, { id: 2 }));
  expect(check(sketch.books([effect("op", { id: "1" }), effect("op-b", { id: "2" })]))).toEqual({
    result: "pass",
    checked: 1,
  });
});

test("responses may show no database values, unless the target file says that they do", () => {
  const sketch = () =>
    new HistorySketch().attempt({}, 0, 5, answer(201, { job: 7 })).books([effect("op", { id: "1", amount: "5" })]);
  expect(check(sketch())).toMatchObject({ result: "skip", excused: true });
  expect(check(sketch().answers({ id: "/order" }))).toMatchObject({ result: "skip", excused: false });
  const refused = new HistorySketch().attempt({}, 0, 5, answer(409, {})).books([effect("op", { id: "1" })]);
  expect(check(refused)).toMatchObject({ result: "skip", excused: false });
});

test("it is skipped without ground truth, and inconclusive if the database never stopped changing", () => {
  const sketch = () => new HistorySketch().attempt({}, 0, 20);
  expect(check(sketch().withoutGroundTruth())).toMatchObject({ result: "skip", excused: true });
  expect(check(sketch().books([], { quiet: false })).result).toBe("inconclusive");
});

test("the second execution of an expired key is not compared with its first response", () => {
  const sketch = (retentionMs: number) =>
    new HistorySketch()
      .contract({ retentionMs })
      .attempt({}, 0, 10, answer(201, { id: "1" }))
      .attempt({}, 200, 210, answer(201, { id: "2" }))
      .books([effect("op", { id: "2" })]);
  expect(check(sketch(1_000)).result).toBe("fail");
  expect(check(sketch(100)).result).toBe("skip");
});

test("a response that may change is compared only in the fields that the target file names", () => {
  const replay = { ...strict.replay, body: "current-state" as const };
  const sketch = () =>
    new HistorySketch()
      .contract({ replay })
      .attempt({}, 0, 20, answer(201, { id: "1", state: "created" }))
      .books([effect("op", { id: "2", state: "done" })]);
  expect(effectMatchesAnswer.check(sketch().build())).toMatchObject({ result: "skip", excused: true });
  expect(effectMatchesAnswer.check(sketch().answers({ id: "/id" }).build()).result).toBe("fail");
});

test("another payload may show the effect of the first one, where the contract does not refuse it", () => {
  const replayed = (contract: Partial<Contract>, other: AttemptSketch) =>
    check(
      new HistorySketch()
        .contract(contract)
        .attempt({ operation: "one" }, 0, 20, answer(201, { id: "1" }))
        .attempt({ operation: "two", ...other }, 30, 40, answer(201, { id: "1" }))
        .books([effect("one", { id: "1" }), effect("two", { id: "2" })]),
    ).result;
  const payload = { payload: { kind: "other" } } as const;
  expect(replayed({}, payload)).toBe("fail");
  expect(replayed({ fingerprint: "none" }, payload)).toBe("skip");
  expect(replayed({ mismatch: "undocumented" }, payload)).toBe("skip");
  const elsewhere = { endpoint: "refund" };
  expect(replayed({}, elsewhere)).toBe("fail");
  expect(replayed({ scope: { ...strict.scope, endpoint: ["shared"] } }, elsewhere)).toBe("skip");
});

test("agrees with a brute-force checker", () => {
  agreesWith(effectMatchesAnswer, (history) => {
    if (!history.effects.known) return history.effects.absent ? "skip" : "inconclusive";
    let checked = 0;
    let violated = 0;
    for (const recorded of history.attempts.filter(succeeded)) {
      if (["changed", "invalid"].includes(recorded.attempt.payload.kind)) continue;
      const { reference } = recorded.attempt;
      if (mayShowAnother(history, recorded)) continue;
      const held = history.effects.value.get(reference) ?? [];
      if (held.length === 0 || isForgotten(history, reference)) continue;
      checked += 1;
      if (!held.some(({ columns }) => columns["id"] === idOf(recorded))) violated += 1;
    }
    return resultOf(violated, checked);
  });
});
