import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, row, set } from "../../dev/testing/trial-sketch.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { assess } from "./assessment.ts";

const job = (phase: string, cells = {}) => row("app.t1", { phase, "data/order": "7", ...cells });
const credit = (now = "30") => set("balance", "0", now);
const ENDED = { haveJobsEnded: true };

function wrongPlaces(changes: readonly StateChange[], end = {}, { queues = ["t1"], finished = job("over") } = {}) {
  const numbers = { "app.t1.sum": { fields: ["/amount"] }, "app.t1.parent": { type: "id" } } as const;
  const evidence = { holdsKey: [], keyRecords: [], polled: ["app.t1"], transient: [], caches: [], numbers };
  const route = group({ A201: [finished, credit()] }, { ...KEYED, evidence, queues });
  const wrong = assess(route, played("A201", changes, FAULT, end))?.differences.filter(({ level }) => level !== "note");
  return wrong?.map(({ difference }) => difference.change.place).sort();
}

test.each([
  ["a second job that did nothing", [], [job("over"), job("over", { "result/skipped": "true" }), credit()], {}],
  ["a job that gave up after its work", [], [job("dead"), credit()], ENDED],
  ["a second job that did the work again", ["wallets"], [job("over"), job("over"), credit("60")], {}],
  ["a second job that has yet to run", ["app.t1"], [job("over"), job("new"), credit()], {}],
  ["a claimed job whose next run was not tried", ["app.t1"], [job("taken"), credit()], {}],
  ["a job that is stuck without its work", ["app.t1", "wallets"], [job("taken")], ENDED],
])("after %s, the wrong places are %j", (_, places, changes, end) => {
  expect(wrongPlaces(changes, end)).toEqual(places);
});

test("a second job counts if its work is not visible", () => {
  expect(wrongPlaces([job("over"), job("over"), credit()], ENDED, { queues: [] })).toEqual(["app.t1"]);
});

test.each([
  ["an amount of the request", job("over", { sum: "30" })],
  ["a foreign key", job("over", { parent: "1" })],
  ["no payload", row("app.t1", { phase: "over" })],
])("a polled row with %s is business data", (_, finished) => {
  expect(wrongPlaces([finished, { ...finished }, credit()], ENDED, { finished })).toEqual(["app.t1"]);
});
