import { expect, test } from "vitest";
import { FAULT, group, KEYED, played, row } from "../../dev/testing/trial-sketch.ts";
import type { TrialEnd } from "../../model/run/route-facts.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { providerQuestions } from "./provider-doubts.ts";
import { trialResults } from "./trial-results.ts";

const [CHARGES, MAILS] = ["POST /charges at bank", "POST /mails at bank"];
const PAUSED = { callsAfterPause: [CHARGES] };

function changes(place: string, calls: number, orders = 1): readonly StateChange[] {
  const call = (): StateChange => ({ place, kind: "call", cells: { "body/amount": "4999" } });
  return [
    ...Array.from({ length: orders }, () => row("orders", { total: "30" })),
    ...Array.from({ length: calls }, call),
  ];
}

function route(place: string, calls: number, atMostOnce?: boolean, end: Partial<TrialEnd> = {}) {
  const facts = {
    keylessCalls: { [place]: { atMostOnce } },
    faultMay: { [place]: atMostOnce ? "lose" : "repeat" },
  } as const;
  const trial = played("A503 A201", changes(place, calls), FAULT, { isSecondPlay: true, ...end });
  return group({ A201: changes(place, 1) }, { ...KEYED, ...facts }, [trial]);
}

test.each<[string, string, Parameters<typeof route>]>([
  ["one charge", "pass", [CHARGES, 1]],
  ["a second charge", "fail", [CHARGES, 2]],
  ["a second charge that a fault may repeat", "undecided", [CHARGES, 2, false]],
  ["a lost charge that a fault may lose", "undecided", [CHARGES, 0, true]],
  ["a second receipt", "undecided", [MAILS, 2]],
  ["a second receipt that a fault may repeat", "pass", [MAILS, 2, false]],
  ["a second charge after a pause", "limit", [CHARGES, 2, true, PAUSED]],
  ["a third charge after a pause", "fail", [CHARGES, 3, true, PAUSED]],
  ["a repeat under an undeclared key", "undecided", [CHARGES, 1, undefined, { mergedCalls: [CHARGES] }]],
  [
    "a second charge after our own 404",
    "undecided",
    [CHARGES, 2, true, { unknownCall: { site: "GET /charges at bank", line: "" } }],
  ],
])("%s gives the state %s", (_, state, given) => {
  expect(trialResults(route(...given))[0]?.[1].state).toBe(state);
});

test.each([
  ["a fault", "undecided", true, played("A503 A201", changes(CHARGES, 2), FAULT, { isSecondPlay: true })],
  ["a duplicate", "fail", true, played("A201 A201", changes(CHARGES, 2), {}, { isSecondPlay: true })],
  [
    "a fault, with a second order",
    "fail",
    true,
    played("A503 A201", changes(CHARGES, 2, 2), FAULT, { isSecondPlay: true }),
  ],
  ["a fault", "fail", false, played("A503 A201", changes(CHARGES, 2), FAULT, { isSecondPlay: true })],
])("a second call after %s gives the state %s if `isGuessed` is %s", (_, state, isGuessed, trial) => {
  const facts = { ...KEYED, keylessCalls: { [CHARGES]: { isGuessed } } };
  expect(trialResults(group({ A201: changes(CHARGES, 1) }, facts, [trial]))[0]?.[1].state).toBe(state);
});

const [UNNAMED, SUM] = ["POST /einzug at bank", { "body/wert": "4999" }];

test.each<[string, string, number, StateChange["cells"], { atMostOnce?: boolean; is?: string }]>([
  ["a second call without an amount", "undecided", 2, {}, {}],
  ["a second message without an amount", "pass", 2, {}, { is: "message" }],
  ["a second call that a fault may repeat", "pass", 2, {}, { atMostOnce: false }],
  ["a lost call with an amount", "undecided", 0, SUM, { atMostOnce: true }],
  ["a lost message with an amount", "pass", 0, SUM, { atMostOnce: true, is: "message" }],
  ["a lost optional call with an amount", "pass", 0, SUM, { atMostOnce: true, is: "optional" }],
])("under unknown names, %s gives the state %s", (_, state, count, cells, { atMostOnce, is }) => {
  const withCalls = (length: number) => [
    row("buch"),
    ...Array.from({ length }, (): StateChange => ({ place: UNNAMED, kind: "call", cells })),
  ];
  const lists = { holdsKey: [], keyRecords: [], polled: [], transient: [], caches: [] };
  const facts = {
    evidence: { ...lists, numbers: {}, messages: is === "message" ? [UNNAMED] : [] },
    callRules: { optional: is === "optional" ? [UNNAMED] : [], required: [] },
    keylessCalls: { [UNNAMED]: { atMostOnce } },
    faultMay: { [UNNAMED]: atMostOnce ? "lose" : "repeat" },
  } as const;
  const trial = played("A503 A201", withCalls(count), FAULT, { isSecondPlay: true });
  expect(trialResults(group({ A201: withCalls(1) }, { ...KEYED, ...facts }, [trial]))[0]?.[1].state).toBe(state);
});

test("a repeat under an undeclared key asks with two lines", () => {
  const [question] = providerQuestions(route(CHARGES, 1, undefined, { mergedCalls: [CHARGES] }));
  expect(question?.choices.map(({ line }) => line)).toEqual([
    "dependencies.bank.key: { header: Idempotency-Key }",
    "dependencies.bank.ignoresKeys: true",
  ]);
});

test.each([
  [1, "fail"],
  [2, "pass"],
])("two users with one key and %i charges give the state %s", (calls, state) => {
  const actual = changes(CHARGES, calls, 2);
  const end = { isSecondPlay: true, expects: [["A"], ["A", "B"], ["A", "C"]] };
  const clean = { A201: changes(CHARGES, 1), "A201 B201": actual, "A201 C201": changes(CHARGES, 2, 2) };
  expect(
    trialResults(group(clean, KEYED, [played("A201 B201", actual, { kind: "variation" }, end)]))[0]?.[1].state,
  ).toBe(state);
});

test.each([
  ["the mail whose reply was lost", "pass", "ann bob bob", [MAILS], []],
  ["a mail that was confirmed before another one failed", "undecided", "ann ann bob", [], []],
  ["both mails after one lost reply", "undecided", "ann bob ann bob", [MAILS], []],
  ["a mail after the lost reply of another route", "undecided", "ann bob bob", [CHARGES], []],
  ["a confirmed mail under `atMostOnce: false`", "pass", "ann ann bob", [], ["bank"]],
  ["a mail in an older history", "pass", "ann ann bob", undefined, []],
])("a copy of %s gives the state %s", (_, state, sent, callsInDoubt, repeatable) => {
  const mails = (names: string) =>
    names.split(" ").map((to): StateChange => ({ place: MAILS, kind: "call", cells: { to } }));
  const trial = played("A201", mails(sent), FAULT, { isSecondPlay: true, callsInDoubt });
  const facts = { ...KEYED, faultMay: { [MAILS]: "repeat" }, repeatable } as const;
  expect(trialResults(group({ A201: mails("ann bob") }, facts, [trial]))[0]?.[1].state).toBe(state);
});
