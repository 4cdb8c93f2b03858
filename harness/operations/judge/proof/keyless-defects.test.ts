import { expect, test } from "vitest";
import { provedRun } from "../../../api/judge/judge-run.ts";
import { plantedInto } from "../../../dev/planted/histories.ts";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../history/history-builder.ts";
import { ACCEPTED, type RelatedGroup, type RelatedMeasure } from "../../../model/run/related.ts";
import { groupPlaces } from "./group-places.ts";

const MAIL = "DATA at smtp";
const rows = (place: string): RelatedMeasure => ({ source: "table", kind: "count", place, traits: ["named"] });
const column = (place: string, name: string): RelatedMeasure => ({ ...rows(place), kind: "value", column: name });
const LEDGER = { ledger: rows("ledger"), "ledger.amount": column("ledger", "amount") };

const runOf = (facts: Parameters<typeof groupOf>[0], trials: readonly TrialSketch[]) =>
  historyOf(eventsOfGroup(groupOf({ members: ["a"], ...facts }, trials)));

function proofOf(history: ReturnType<typeof runOf>): readonly string[] {
  const { proof = [] } = provedRun(history);
  return proof.map(({ name, amount, second, missing }) => `${name}, ${amount}: ${second} ${missing}`);
}

/** A run pays two bills, and sends a mail for each. */
function scheduledRun(...more: readonly Partial<RelatedGroup["trials"][number]>[]) {
  const done = { bills: 2, ledger: 2, "ledger.amount": 840, [MAIL]: 2 };
  return runOf(
    { kind: "scheduled", measures: { bills: rows("bills"), ...LEDGER, [MAIL]: { ...rows(MAIL), source: "call" } } },
    [
      ["clean", "", { bills: 2 }],
      ["clean", "a", done],
      ["idle", "a", {}],
      ["repeat", "a a", done],
      ...more.map((one): TrialSketch => ["fault", "a", done, one]),
    ],
  );
}

test("a defect of a scheduled run hits one item, with its amount, and never a run with nothing due", () => {
  const history = scheduledRun();
  expect(proofOf(history)).toEqual(["ledger, 1 row per item: fails fails", `${MAIL}, 1 call per item: fails fails`]);
  const [ledger] = groupPlaces(history);
  const valuesAfter = (defect: "second" | "missing") =>
    ledger?.plant(defect, ledger.victims)?.scenarios[0]?.related?.[0]?.trials.at(-1)?.values;
  expect(ledger?.victims.map(({ reference }) => reference)).toEqual(["object-3"]);
  expect(valuesAfter("second")).toMatchObject({ ledger: 3, "ledger.amount": 1260 });
  expect(valuesAfter("missing")).toMatchObject({ ledger: 1, "ledger.amount": 420 });
});

test("the amount of one item is a failure under the name of a log too", () => {
  const measures = { "history.credit": { ...column("history", "credit"), kind: "step" } } as const;
  const history = runOf({ kind: "scheduled", measures }, [
    ["clean", "", {}],
    ["clean", "a", { "history.credit": 8.4 }],
    ["repeat", "a a", { "history.credit": 8.4 }],
  ]);
  expect(proofOf(history)).toEqual(["history.credit, undefined: fails fails"]);
});

test("a kill beside a mail excuses a second or missing mail, and never an amount", () => {
  const history = scheduledRun({ fault: { id: "kill", member: "a", place: "bills", besideCall: MAIL } });
  const planted = plantedInto(history).filter(({ kind }) => kind.endsWith("after a fault"));
  expect(planted.map(({ place, reaction }) => `${place} ${reaction}`)).toEqual([
    ...Array(3).fill("group: ledger fails"),
    ...Array(2).fill(`group: ${MAIL} excused`),
  ]);
});

test.each([
  ["for good", false],
  ["for now", true],
])("each winner proves a race whose loser is refused %s, and responses are no place", (_, mayRetry) => {
  const trialOf = (kind: TrialSketch[0], sent: string, winner = sent[0]): TrialSketch => {
    const refused = Object.fromEntries(sent.split(" ").flatMap((one) => (one === winner ? [] : [[one, "409"]])));
    return [
      kind,
      sent,
      { ledger: 1, "ledger.amount": winner === "a" ? 700 : 455, [ACCEPTED]: 1 },
      { refused, isUnfinished: mayRetry && sent.length > 1 },
    ];
  };
  const measures = { ...LEDGER, [ACCEPTED]: { ...rows(ACCEPTED), source: "response" } } as const;
  const history = runOf({ kind: "race", members: ["a", "b"], measures }, [
    ["clean", "", {}],
    ...["a", "b", "a b", "b a"].map((sent) => trialOf("clean", sent)),
    trialOf("at-once", "a b", "a"),
    trialOf("at-once", "a b", "b"),
  ]);
  expect(proofOf(history)).toEqual(["ledger, 1 row: fails fails"]);
  const [ledger] = groupPlaces(history);
  const trials = ledger?.plant("second", ledger.victims)?.scenarios[0]?.related?.[0]?.trials ?? [];
  expect(trials.slice(-2).map(({ values }) => values["ledger.amount"])).toEqual([1400, 910]);
});

test("a table that each click writes is tried too, and would raise its question", () => {
  const after = (clicks: number) => ({ ledger: 1, "ledger.amount": 700, audit_log: clicks });
  const history = runOf({ kind: "once", measures: { ...LEDGER, audit_log: rows("audit_log") } }, [
    ["clean", "", {}],
    ["clean", "a", after(1)],
    ["repeat", "a a", after(2)],
    ["at-once", "a a", after(2)],
  ]);
  expect(proofOf(history)).toEqual(["ledger, 1 row: fails fails", "audit_log, 1 row: asks asks"]);
});
