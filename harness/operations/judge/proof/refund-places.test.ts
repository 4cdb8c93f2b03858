import { expect, test } from "vitest";
import { answer, HistorySketch } from "../../../dev/testing/history-builder.ts";
import { historyOf } from "../../../history/history-builder.ts";
import type { Event } from "../../../model/run/event.ts";
import type { OutboundCall } from "../../../model/run/outbound.ts";
import { failureIsRefunded } from "../invariants/failure-is-refunded.ts";
import { judge } from "../judge.ts";
import { Planter } from "./planter.ts";

const MARKERS = ["a", "b", "c"];
const POINT = { dependency: "pay", nth: 1, of: 1, isAwaited: true, isNamed: true };
const charge = { ...POINT, route: "POST /charges", noun: "charge" };
const undo = { ...POINT, route: "POST /refunds", noun: "refund" };

/** Each request is charged 10 and gets back 8, because the service keeps a fee. */
function recorded() {
  const sketch = new HistorySketch();
  const calls = MARKERS.flatMap((reference, index) => {
    const names = { operation: reference, reference, key: reference };
    sketch.attempt({ ...names, payload: { kind: "compensated" } }, index * 100, index * 100 + 20, answer(410));
    return [charge, undo].map(
      ({ dependency, route, noun }, nth): OutboundCall => ({
        dependency,
        route,
        noun,
        at: index * 100_000 + 5_000 * (nth + 1),
        key: `${noun}-${reference}`,
        result: "executed",
        amount: nth === 0 ? "10 usd" : "8 usd",
        tie: { reference, endpoint: "create", by: "name" },
      }),
    );
  });
  const compensation = { undoings: { create: [{ charge, undo, perCharge: 1 }] }, waitedMs: 15_000 };
  const outbound = { calls, compensation, footprints: {}, markers: {}, uncertain: [], called: [], refusedHosts: [] };
  const events = sketch.events().map((one): Event => {
    if (one.type !== "run") return one;
    const all = Object.entries(one.run.endpoints).map(([name, facts]) => [name, { ...facts, isCompensated: true }]);
    const dependencies = { pay: { honoursKeys: true, atMostOnce: false } };
    return { ...one, run: { ...one.run, dependencies, endpoints: Object.fromEntries(all) } };
  });
  return historyOf([...events, { type: "calls", at: 0, stage: "calm", outbound }]);
}

test("a refund may keep a fee, and fails if it is doubled, missing, or of another amount than its equals", () => {
  const run = recorded();
  const judgement = judge(run, [failureIsRefunded]);
  expect(judgement.result).toBe("pass");
  const planter = new Planter(run, judgement);
  const outcomes = planter.places.flatMap((place) =>
    (["second", "missing", "wrong-amount"] as const).map(
      (defect) => `${place.name} ${planter.outcomeOf(place, defect, place.victims.slice(0, 1))}`,
    ),
  );
  expect(outcomes).toEqual(Array(3).fill("POST /refunds at pay fails"));
});
