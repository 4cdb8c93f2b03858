import { expect, test } from "vitest";
import { answer, effect, HistorySketch, lost, SCENARIO } from "../../../dev/testing/history-builder.ts";
import { invariants } from "../../../judge/invariants/list.ts";
import { judge } from "../../../judge/judge.ts";
import { historyOf } from "../../../recording/history-builder.ts";
import { reportOf } from "../../make-report.ts";
import { storiesOf } from "../../make-story.ts";
import { htmlReport } from "./report-page.tsx";

/** The first repair that the page names, and its likely cause. `scenario`: what the sketch is played in. */
function proposed(sketch: HistorySketch, scenario = SCENARIO): string {
  const text = JSON.stringify(sketch.events()).replaceAll(`"${SCENARIO}"`, `"${scenario}"`);
  const judgement = judge(historyOf(JSON.parse(text)), invariants);
  const report = reportOf(judgement);
  const page = htmlReport(report, storiesOf(judgement, report));
  const [, repair, cause] = /(Repair: [^<]*)<[\s\S]*?<p>(Likely cause: [^.<]*)?/.exec(page) ?? [];
  return [repair, cause].filter((text) => text !== undefined).join(". ");
}

const two = [effect("op", { id: "1" }), effect("op", { id: "2" })];
const [first, second] = [answer(201, { id: "1" }), answer(201, { id: "2" })];

const later = (): HistorySketch =>
  new HistorySketch().attempt({}, 0, 20, first).attempt({ replica: 1 }, 30, 50, second);

test("requests at the same time that were both carried out need a claim", () => {
  const sketch = new HistorySketch().attempt({}, 0, 20, first).attempt({}, 1, 21, second).books(two);
  expect(proposed(sketch)).toBe("Repair: claim the key before the work");
});

test("a store that lost its data between two requests is named as the likely cause", () => {
  expect(proposed(later().fault("store-evicts", {}, 22, 25).books(two))).toContain("the key was lost with its store");
});

test("without a fault, a second replica that carries a request out again probably has keys of its own", () => {
  expect(proposed(later().books(two))).toContain("Likely cause: each replica knows only its own keys");
});

test("a retry with another credential leads to the token, and not to the replica", () => {
  expect(proposed(later().books(two), "other-credential")).toContain("keys are tied to the access token");
});

test("a claim that ends too soon is not told to be missing", () => {
  const slow = new HistorySketch().attempt({}, 0, 300, first).attempt({ replica: 1 }, 100, 400, second).books(two);
  expect(proposed(slow, "skewed-clock")).toContain("the claim ended before the work did");
});

test("a request that never resolves gets the repair for its answer", () => {
  const stuck = (status: number, outcome = answer(status)): HistorySketch =>
    new HistorySketch()
      .contract({ leaseMs: 100 })
      .attempt({ persistent: true }, 0, 20, outcome)
      .attempt({ persistent: true }, 30_000, 30_020, answer(status))
      .books([]);
  expect(proposed(stuck(500))).toBe("Repair: decide for each error whether it is final");
  expect(proposed(stuck(409, lost))).toBe("Repair: let a claim expire, by the clock of the database");
});

test("a different key that was taken for a used one leads to how the two differ", () => {
  const alike = (other: string): HistorySketch =>
    new HistorySketch()
      .attempt({ key: "order-abc", operation: "one" }, 0, 20, answer(201, { reference: "one" }))
      .attempt({ key: other, operation: "two" }, 30, 50, answer(422))
      .books([effect("one", { id: "1" })]);
  expect(proposed(alike("order-ABC"))).toContain("upper and lower case count as the same");
  expect(proposed(alike("order-abc:response"))).toContain("one key and an ending make another key");
});
