import { describe, expect, test } from "vitest";
import type { Rows } from "../../model/target/rows.ts";
import { parseTarget } from "../../target-file/target-file.ts";
import { Meter } from "../figures/meter.ts";
import { Tally } from "../figures/tally.ts";
import { checkOperationsOf, isHeld, judgeLoadThreshold, loadThresholdOf } from "../thresholds.ts";
import { operationMixOf, weightsOf } from "./operation-mix.ts";
import { RowTurns } from "./row-turns.ts";
import { Turns } from "./turns.ts";

const request = { method: "POST", path: "/orders", body: { amount: 1 } };
const written = {
  name: "shop",
  urls: ["http://localhost:1"],
  operations: { order: { request }, capture: { request } },
  deliveries: { refund: { webhook: "POST /hooks", id: "/id", body: { id: "${message}" } } },
};
const partOf = (part: "deliveries" | null) => parseTarget(written, ".", () => expect.fail(), part);
const mixOf = (text?: string) =>
  operationMixOf([partOf(null), partOf("deliveries")], text === undefined ? undefined : weightsOf(text));

describe("a mix", () => {
  test("is the first operation, unless names are given", () => {
    expect(mixOf().operations).toMatchObject([{ name: "order", share: 1 }]);
    expect(mixOf("capture, order").operations).toMatchObject([{ share: 0.5 }, { share: 0.5 }]);
    expect(mixOf("order=0,refund=5%").target.contract.id).toMatch(/^webhook/);
  });

  test("has its shares in every ten operations", () => {
    const turns = new Turns(mixOf("order=70,capture=20,refund=10"));
    for (let round = 0; round < 100; round += 1) {
      const letters = Array.from({ length: 10 }, () => turns.next().mixed.name[0]);
      expect(letters.sort().join("")).toBe("ccooooooor");
    }
  });

  test.each([
    ["order=70,capture", "a weight for each name"],
    ["order=1,order=2", "order only once"],
    ["order=0", "weights that add up to a number above 0"],
    ["order=-1", "names with weights such as"],
    ["order=1,hook=1", "found hook, expected an operation of the target file: order, capture, refund"],
  ])("refuses %s", (text, message) => {
    expect(() => mixOf(text)).toThrow(message);
  });

  test("gives each shard rows of its own, again and again", () => {
    const values = [1, 2, 3, 4, 5];
    const rows: Rows = {
      count: values.length,
      callers: null,
      digest: "",
      columns: new Map([["amount", { values, texts: values.map(String), isSecret: false }]]),
      slots: [{ path: ["operations", "order", "request", "body", "amount"], text: "${row.amount}", place: "value" }],
    };
    const mix = mixOf();
    const bodiesOf = (index: number) => {
      const turns = RowTurns.of({ ...mix, target: { ...mix.target, rows } }, "order", { index, count: 2 });
      return [1, 2, 3, 4].map((count) => turns?.take(count).target.file.operations["order"]?.request.body);
    };
    expect(bodiesOf(1)).toEqual([1, 3, 5, 1].map((amount) => ({ amount })));
    expect(bodiesOf(2)).toEqual([2, 4, 2, 4].map((amount) => ({ amount })));
  });
});

describe("the figures of a mix", () => {
  /** 99 orders of 10 ms, and one capture. */
  function stepWith(captureMs: number) {
    const meter = new Meter(true);
    const step = meter.begin("rate", 0, 1_000);
    for (let count = 0; count < 100; count += 1) {
      const name = count === 0 ? "capture" : "order";
      meter.countStart(step, name, count);
      meter.countRequest(step, name, count, (count === 0 ? captureMs : 10) * 1000, {
        isSuccess: true,
        isError: false,
        isShed: false,
      });
      meter.countSuccess(name, count);
    }
    return step.measured(0);
  }

  test("add up over shards for each operation", () => {
    const { byOperation } = Tally.of([stepWith(100), stepWith(400)]).figures(0, 1_000);
    expect(byOperation).toMatchObject({ order: { achievedRate: 198 }, capture: { operations: 2, requests: 2 } });
    expect(byOperation?.["capture"]?.latencyMicros?.max).toBeCloseTo(400_000, -3);
  });

  test.each([
    ["p90 < 50ms", "met"],
    ["order: max < 50ms", "met"],
    ["capture: p90 < 50ms", "missed"],
    ["p(90){operation:capture} < 50ms", "missed"],
    ["capture: rate > 2", "missed"],
    ["refund: errors < 1%", "unknown"],
  ])("make %s %s", (text, result) => {
    expect(judgeLoadThreshold(loadThresholdOf(text), stepWith(400), [], null).result).toBe(result);
  });

  test("decide whether a search holds a rate", () => {
    const limits = [loadThresholdOf("capture: p99 < 200ms")];
    expect([100, 400].map((ms) => isHeld(stepWith(ms), limits))).toEqual([true, false]);
  });

  test("have no threshold for an operation that is not sent", () => {
    expect(() => checkOperationsOf([loadThresholdOf("ordr: p99 < 1s")], ["order"])).toThrow("did you mean order?");
  });
});
