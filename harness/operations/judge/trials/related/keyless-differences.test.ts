import { describe, expect, test } from "vitest";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import { ACCEPTED, type RelatedGroup, type RelatedMeasure, type RelatedTrial } from "../../../../model/run/related.ts";
import { invariants } from "../../invariants/list.ts";
import { judge } from "../../judge.ts";

type Values = RelatedTrial["values"];
type Fault = NonNullable<RelatedTrial["fault"]>;

const CALLS = { mail: [], sms: ["at-most-once"], charge: ["money", "keyed"], payout: ["money"] } as const;

function measureOf(name: string): RelatedMeasure {
  if (name === ACCEPTED) return { source: "response", kind: "count", place: name, traits: [] };
  const [place = "", column] = name.replace(" in two rows", "").split(".");
  if (place in CALLS) return { source: "call", kind: "count", place, traits: CALLS[place as keyof typeof CALLS] };
  const traits = [name.endsWith(" in two rows") ? "shared" : "named"] as const;
  return { source: "table", place, traits, kind: column ? "value" : "count", ...(column && { column }) };
}

/** Returns the harms and the questions, or the verdict if there are none. */
function outcomeOf(facts: Pick<RelatedGroup, "kind"> & Partial<RelatedGroup>, all: readonly TrialSketch[]): string {
  const trials = [...all, ...all.filter(([kind]) => kind === "clean")];
  const measures = Object.fromEntries(
    trials.flatMap(([, , values]) => Object.keys(values)).map((name) => [name, measureOf(name)]),
  );
  const judged = judge(historyOf(eventsOfGroup(groupOf({ measures, ...facts }, trials))), invariants);
  const harms = judged.invariants.flatMap((one) => one.violations.map(({ violation }) => violation.harm));
  const questions = judged.history.watchedTables?.warnings.map(({ name }) => `${name}?`) ?? [];
  return [...new Set([...harms, ...questions])].join(", ") || judged.result;
}

function faulted(id: Fault["id"], values: Values, besideCall?: string, more: Partial<RelatedTrial> = {}): TrialSketch {
  return [
    "fault",
    "a",
    values,
    { fault: { id, member: "a", place: "t1", ...(besideCall && { besideCall }) }, ...more },
  ];
}

describe("once for each object", () => {
  const open = { t1: 1, "t1.state": "open", "t1.c1": 900, t2: 1, "t2.c1": 5000 };
  const paid = { ...open, "t1.state": "paid", "t2.c1": 4100, t3: 1, "t3.c1": 900 };
  const outcome = (
    repeat: Values,
    others: readonly TrialSketch[] = [],
    facts: Partial<RelatedGroup> = {},
    once: Values = paid,
  ) =>
    outcomeOf({ kind: "once", members: ["a"], ...facts }, [
      ["clean", "", open],
      ["clean", "a", once],
      ["repeat", "a a", repeat],
      ...others,
    ]);

  test("twice must have the effects of once, whatever the names", () => {
    expect(outcome(paid, [["at-once", "a a", paid]])).toBe("pass");
    expect(outcome({ ...paid, "t2.c1": 3200 })).toBe("twice");
    expect(outcome({ ...paid, t3: 2, "t3.c1": 1800 })).toBe("twice");
    expect(outcome(paid, [["at-once", "a a", { ...paid, t3: 2, "t3.c1": 1800 }]])).toBe("twice");
  });

  test("a row without an amount is a failure, unless the service guards its other effects", () => {
    const shipped = { ...open, "t1.state": "shipped", t4: 1 };
    expect(outcome({ ...shipped, t4: 2 }, [], {}, shipped)).toBe("twice");
    expect(outcome({ ...shipped, t4: 2 }, [], { refusesRepeats: true }, shipped)).toBe("t4?");
    expect(outcome({ ...paid, t4: 2, "t4.c1": 400 }, [], {}, { ...paid, t4: 1, "t4.c1": 200 })).toBe("t4?");
  });

  test("what only a refusal writes never passes", () => {
    expect(outcome({ ...paid, t4: 1, "t4.c1": 150 }, [], { refusesRepeats: true })).toBe("t4?");
    expect(outcome({ ...paid, t3: 2, "t3.c1": 0 }, [], { refusesRepeats: true })).not.toBe("pass");
    expect(outcome({ ...paid, "t2.c1": 3950 }, [], { refusesRepeats: true })).toBe("twice");
  });

  test("a response that says done after a fault needs the effects", () => {
    expect(outcome(paid, [faulted("kill", paid)])).toBe("pass");
    expect(outcome(paid, [faulted("write-refused", open)])).toBe("lost");
    expect(outcome(paid, [faulted("kill", { ...open, "t1.state": "paid" })])).toBe("lost");
  });

  test("a final refusal must not keep the money", () => {
    const refused = { refused: { a: "422" } };
    expect(outcome(paid, [faulted("call-failed", { ...open, "t1.state": "failed" }, undefined, refused)])).toBe("pass");
    expect(outcome(paid, [faulted("call-failed", { ...open, "t2.c1": 4100 }, undefined, refused)])).toBe("twice");
  });

  test("an object that stays in progress is not decided, until the owner has said how long that may last", () => {
    const stuck = faulted("kill", { ...open, "t1.state": "paying" }, undefined, {
      refused: { a: "409" },
      isUnfinished: true,
    });
    expect(outcome(paid, [stuck])).toBe("inconclusive");
    expect(outcome(paid, [stuck], { hasWaited: true })).toBe("lost");
  });
});

describe("a scheduled run", () => {
  const due = { t1: 2, "t1.state": "due, due" };
  const outcome = (call: string, others: readonly TrialSketch[], facts: Partial<RelatedGroup> = {}) =>
    outcomeOf({ kind: "scheduled", members: ["a"], ...facts }, [
      ["clean", "", due],
      ["idle", "a", { t9: 1 }],
      ["clean", "a", done(call)],
      ["repeat", "a a", { ...done(call), t9: 2 }],
      ...others,
    ]);
  const done = (call: string, count = 2) => ({ t1: 2, "t1.state": "done, done", t9: 1, [call]: count });
  const claimed = (call: string) => ({ ...done(call, 1), "t1.state": "claimed, done" });

  test("may log each run, and must not repeat a call", () => {
    expect(outcome("mail", [["at-once", "a a", { ...done("mail"), t9: 3 }]])).toBe("pass");
    expect(outcome("mail", [["at-once", "a a", done("mail", 3)]])).toBe("twice");
  });

  test.each([
    ["mail", "pass", "pass"],
    ["sms", "twice", "pass"],
    ["payout", "twice", "lost"],
    ["charge", "twice", "lost"],
  ])("after a kill beside %s, a repeat is %s and a loss is %s", (call, repeat, loss) => {
    expect(outcome(call, [faulted("kill", done(call, 3), call)])).toBe(repeat);
    expect(outcome(call, [faulted("kill", claimed(call), call)])).toBe(loss);
  });

  test("a failed call excuses neither a lost item nor the repeat of another", () => {
    expect(outcome("mail", [faulted("call-failed", done("mail", 1))])).toBe("lost");
    expect(outcome("mail", [faulted("call-failed", done("mail", 3))])).toBe("twice");
  });

  test("a claim with its time may be a lease, but an item that is marked as done is lost", () => {
    const timed = { ...done("charge"), "t1.c2": "now, now" };
    const ended = (state: string) =>
      outcomeOf({ kind: "scheduled", members: ["a"] }, [
        ["clean", "", due],
        ["clean", "a", timed],
        faulted("kill", { ...timed, charge: 1, "t1.state": state }),
      ]);
    expect(ended("claimed, done")).toBe("inconclusive");
    expect(ended("done, done")).toBe("lost");
  });

  test("an item with a note of its failure may get a later run", () => {
    const noted = faulted("call-failed", { ...done("charge", 1), "t1.state": "done, due", "t1.c2": "now" });
    expect(outcome("charge", [noted])).toBe("inconclusive");
    expect(outcome("charge", [noted], { hasWaited: true })).toContain("lost");
  });
});

describe("two scheduled operations", () => {
  const mailed = (mail: number, runs = 5) => ({ t1: 1, "t1.state": "done", t9: runs, mail });
  const outcome = (inOrder: number, reversed: number, overlapped: Values) =>
    outcomeOf({ kind: "scheduled" }, [
      ["clean", "", { t1: 1, "t1.state": "due" }],
      ["idle", "a b", { t9: 5 }],
      ["clean", "a b", mailed(inOrder)],
      ["clean", "b a", mailed(reversed)],
      ["interleaving", "a b", overlapped],
    ]);

  test("that do the same work must do it once, and may log each run", () => {
    expect(outcome(1, 1, mailed(1, 6))).toBe("pass");
    expect(outcome(1, 1, mailed(2))).toBe("twice");
  });

  test.each([
    [2, 1],
    [1, 2],
  ])("that send %i and %i mails in their two orders may end like either, but not with more", (one, other) => {
    expect([1, 2, 3].map((count) => outcome(one, other, mailed(count)))).toEqual(["pass", "pass", "twice"]);
  });
});

describe("a race", () => {
  const lost = (member: string) => ({ refused: { [member]: "409" } });
  const won = (count: number, more: Values = {}): Values => ({
    t1: 1,
    "t1.c1": 100 - 60 * count,
    t2: count,
    [ACCEPTED]: count,
    ...more,
  });
  const alone: readonly TrialSketch[] = [
    ["clean", "", won(0)],
    ["clean", "a", won(1)],
    ["clean", "b", won(1)],
  ];
  const oneWins = (values: Values, ...others: TrialSketch[]) =>
    outcomeOf({ kind: "race" }, [
      ...alone,
      ["clean", "a b", values, lost("b")],
      ["clean", "b a", values, lost("a")],
      ...others,
    ]);
  const bothWin = (facts: Partial<RelatedGroup>, ...others: TrialSketch[]) =>
    outcomeOf({ kind: "race", ...facts }, [
      ...alone,
      ["clean", "a b", won(2, { "t1.last": 7 })],
      ["clean", "b a", won(2, { "t1.last": 8 })],
      ...others,
    ]);

  test("has no more winners than a sequence, even if the rows look right", () => {
    expect(oneWins(won(1), ["at-once", "a b", won(1), lost("a")])).toBe("pass");
    expect(oneWins(won(1), ["at-once", "a b", won(2)])).toBe("twice");
    expect(oneWins(won(1), ["at-once", "a b", won(1, { [ACCEPTED]: 2 })])).toBe("twice");
  });

  test("must have a winner if each sequence has one", () => {
    expect(oneWins(won(1), ["at-once", "a b", won(0), { refused: { a: "409", b: "409" } }])).toBe("lost");
  });

  test("takes nothing from a loser, also in sequence", () => {
    expect(oneWins(won(1, { "t1.c1": -20 }))).toBe("twice");
    expect(oneWins(won(1, { t3: 1 }))).toBe("t3?");
  });

  test("asks how many may win if all do", () => {
    const raced: TrialSketch = ["at-once", "a b", won(2, { "t1.last": 8 })];
    expect(bothWin({}, raced)).toBe("inconclusive");
    expect(bothWin({ winners: 1 }, raced)).toContain("twice");
    expect(bothWin({ winners: 2 }, raced)).toBe("pass");
  });

  test("loses no update, and gives no number twice", () => {
    const both = (more: Values) => bothWin({ winners: 2 }, ["at-once", "a b", won(2, { "t1.last": 7, ...more })]);
    expect(both({ "t1.c1": 40 })).toBe("lost");
    expect(both({ "t2.number in two rows": 1 })).toBe("twice");
  });
});
