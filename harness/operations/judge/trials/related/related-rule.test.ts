import { describe, expect, test } from "vitest";
import { eventsOfGroup, groupOf, type TrialSketch } from "../../../../dev/testing/group-sketch.ts";
import { historyOf } from "../../../../history/history-builder.ts";
import type { RelatedGroup, RelatedMeasure, RelatedTrait, RelatedTrial } from "../../../../model/run/related.ts";
import { invariants } from "../../invariants/list.ts";
import { judge } from "../../judge.ts";

type Values = RelatedTrial["values"];
type Fault = NonNullable<RelatedTrial["fault"]>;

const TRAITS: Readonly<Record<string, readonly RelatedTrait[]>> = {
  hooks: ["message-id", "substance"],
  refund: ["money"],
  "hooks.amount": ["envelope"],
  "plans.last": ["envelope"],
  "plans.status": ["envelope"],
};

/** `mail` and `refund` are calls. Any other name is a table or its column. */
function measureOf(name: string): RelatedMeasure {
  const [place = "", column] = name.replace(" by row", "").split(".");
  const source = ["mail", "refund"].includes(place) ? "call" : "table";
  const traits = [...(TRAITS[name] ?? []), name.endsWith(" by row") ? "by-row" : "named"] as const;
  return { source, place, traits, kind: column ? "value" : "count", ...(column && { column }) };
}

/** Returns the failures, questions, and undecided results. `clean` has the state after each clean sequence. */
function outcomeOf(clean: Record<string, Values>, others: readonly TrialSketch[], facts: Partial<RelatedGroup> = {}) {
  const twins = Object.entries({ "": {}, ...clean }).map(([sent, values]): TrialSketch => ["clean", sent, values]);
  const trials = [...twins, ...twins, ...others];
  const names = trials.flatMap(([, , values]) => Object.keys(values));
  const measures = Object.fromEntries(names.map((name) => [name, measureOf(name)]));
  const judged = judge(historyOf(eventsOfGroup(groupOf({ kind: "inOrder", measures, ...facts }, trials))), invariants);
  const violations = judged.invariants.flatMap((one) => one.violations.map(({ violation }) => violation));
  const { warnings = [], blindSpots = [] } = judged.history.watchedTables ?? {};
  const found = [
    ...violations.map(({ harm }) => harm),
    ...warnings.map(({ name }) => `${name}?`),
    ...blindSpots.map(() => "undecided"),
  ];
  return { found: found.join(", ") || judged.result, message: violations[0]?.message };
}

const order = (status: string, more: Values = {}): Values => ({ orders: 1, "orders.status": status, ...more });

describe("a handler that met a fault", () => {
  const hook = { hooks: 1, "hooks.status": "done", "hooks.tries": 1, "hooks.amount": 900 };
  const credit = { credits: 1, "credits.amount": 900 };
  const log = { order_events: 1, "order_events.amount": 900 };
  const paid = order("paid", { ...hook, ...credit, ...log, mail: 1, "orders.mailed": "true", "orders.tried": 1 });
  const ended = (id: Fault["id"], values: Values, more: Partial<RelatedTrial> = {}, hasBackgroundWork = false) => {
    const fault = { id, member: "b", place: "credits" };
    const facts = { sameFacts: [], hasBackgroundWork };
    return outcomeOf({ a: order("open"), "a b": paid }, [["fault", "a b", values, { fault, ...more }]], facts);
  };
  const stuck = order("open", { ...hook, "hooks.status": "failed" });

  test("loses what it acknowledges without its effect, and the message names the fault", () => {
    expect(ended("write-refused", paid).found).toBe("pass");
    expect(ended("write-refused", order("open"))).toEqual({
      found: "lost",
      message: expect.stringContaining("after a b, with a refused write to credits in b, orders.status is"),
    });
    expect(ended("write-refused", { ...paid, credits: 0 }).found).toBe("lost");
    expect(ended("call-failed", order("open")).found).toBe("lost");
  });

  test("has lost nothing while the sender has no acknowledgement, or if the client was told no", () => {
    expect(ended("kill", order("open"), { refused: { b: "409" }, isUnfinished: true }).found).toBe("pass");
    expect(ended("call-failed", order("open"), { refused: { b: "402" } }).found).toBe("pass");
    expect(ended("write-refused", order("open", credit), { refused: { b: "400" } }).found).toBe("lost");
  });

  test("must not repeat a row, an amount, or a call that moves money", () => {
    expect(ended("kill", { ...paid, credits: 2, "credits.amount": 1800 }).found).toBe("twice");
    expect(ended("kill", { ...paid, "credits.amount": 1800 }).found).toBe("twice");
    expect(ended("kill", { ...paid, refund: 1 }).found).toBe("twice");
  });

  test("may leave records of the failed attempt, unless they move an amount", () => {
    expect(ended("kill", { ...paid, "hooks.error": "timeout", mishaps: 1, "mishaps.code": 500 }).found).toBe("pass");
    expect(ended("kill", { ...paid, "hooks.tries": 2, "orders.tried": 2 }).found).toBe("hooks.tries?, orders.tried?");
    expect(ended("kill", { ...paid, reversals: 1, "reversals.sum": -900 }).found).toBe("reversals?");
  });

  test("may fail to write its own inbox or log", () => {
    expect(ended("write-refused", { ...paid, order_events: 0 }).found).toBe("order_events?");
    expect(ended("write-refused", { ...paid, hooks: 0 }).found).toBe("hooks?");
    expect(ended("write-refused", { ...paid, "hooks.status": "received" }).found).toBe("hooks.status?");
  });

  test("may repeat a call without a key, unless its dependency forbids that or takes keys", () => {
    const fault = { id: "kill", member: "b", place: "credits" } as const;
    const mailed = (mail: number, trait: RelatedTrait) => {
      const measures = Object.fromEntries(Object.keys(paid).map((name) => [name, measureOf(name)]));
      const facts = { measures: { ...measures, mail: { ...measureOf("mail"), traits: [trait] } } };
      return outcomeOf({ a: order("open"), "a b": paid }, [["fault", "a b", { ...paid, mail }, { fault }]], facts)
        .found;
    };
    expect([mailed(2, "named"), mailed(2, "keyed"), mailed(2, "at-most-once")]).toEqual(["pass", "twice", "twice"]);
    expect([mailed(0, "named"), mailed(0, "at-most-once")]).toEqual(["mail?", "pass"]);
  });

  test("raises a question about a lost call without a key", () => {
    expect(ended("call-failed", { ...paid, mail: 0, "orders.mailed": "false" }).found).toBe("mail?, orders.mailed?");
  });

  test("may retry a stored event in a job, but only if it has jobs", () => {
    expect(ended("write-refused", stuck, {}, true).found).toBe("undecided");
    expect(ended("write-refused", stuck).found).toBe("lost");
    expect(ended("write-refused", order("open", hook), {}, true).found).toBe("lost");
  });
});

test("a swallowed credit is lost, although a receiver may skip a stale event", () => {
  const credits = (count: number) => order("paid", { credits: count, "credits.amount": 900 * count });
  const fault = { id: "write-refused", member: "a", place: "credits" } as const;
  const clean = { a: credits(1), b: credits(1), "a b": credits(2) };
  expect(outcomeOf(clean, [["fault", "a b", credits(1), { fault }]]).found).toBe("lost");
});

test("a refund before the payment may be refused, and a refunded order must not go back", () => {
  const refused = { refused: { b: "400" } };
  const clean = { a: order("paid"), "a b": order("refunded", { refund: 1 }) };
  expect(outcomeOf(clean, [["order", "b a", order("paid"), refused]]).found).toBe("pass");
  expect(outcomeOf(clean, [["order", "b a", order("open"), refused]]).found).toBe("lost");
  expect(outcomeOf(clean, [["order", "b a", order("paid"), { ...refused, isUnfinished: true }]]).found).toBe("lost");
  expect(outcomeOf(clean, [["at-once", "a a b", order("paid"), refused]]).found).toBe("lost");
  const { message } = outcomeOf(clean, [["repeat", "a b a", order("paid", { refund: 1 })]]);
  expect(message).toContain('orders.status went back to "paid"');
});

test("child rows must have the right amounts, also if their sum is right", () => {
  const entries = (...amounts: number[]): Values => ({
    ...order("paid"),
    entries: amounts.length,
    "entries.amount": amounts.reduce((sum, one) => sum + one),
    "entries.amount by row": amounts.join(", "),
  });
  const ended = (kind: TrialSketch[0], sent: string, ...amounts: number[]) =>
    outcomeOf({ a: entries(100), "a b": entries(100, 300) }, [[kind, sent, entries(...amounts)]]).found;
  expect(ended("repeat", "a b a", 100, 300)).toBe("pass");
  expect(ended("repeat", "a b a", 100, 100)).toBe("lost");
  expect(ended("repeat", "a b a", 200, 200)).toBe("lost");
  // A running total differs in another order.
  expect(ended("order", "b a", 200, 200)).toBe("entries.amount by row?");
});

test("a trial is compared with the clean trials of its own story", () => {
  const story = { story: "cancellation" };
  const ended = (status: string) => {
    const own: readonly TrialSketch[] = [
      ["clean", "", {}, story],
      ["clean", "a", order("open"), story],
      ["clean", "a c", order("canceled"), story],
      ["repeat", "a c a", order(status), story],
    ];
    return outcomeOf({ a: order("open"), "a b": order("paid") }, own, { members: ["a", "b", "c"], sameFacts: [] });
  };
  expect(ended("canceled").found).toBe("pass");
  expect(ended("paid").found).toBe("lost");
  expect(ended("open").message).toContain('went back to "open". After a c it is "canceled"');
});

test("a table of states is no log, although an event of an unknown type writes it too", () => {
  const clean = { a: order("active", { mail: 1 }), b: order("canceled"), "a b": order("canceled", { mail: 1 }) };
  const ended = (status: string) =>
    outcomeOf(clean, [
      ["unknown-type", "a", order("active")],
      ["order", "b a", order(status)],
    ]).found;
  expect(ended("canceled")).toBe("pass");
  expect(ended("active")).toBe("lost");
});

test("a column that repeats the type of the last event is compared if that is a plain word, whatever its name", () => {
  const ended = (column: string, first: string, second: string) => {
    const plan = (status: string, type: string) => order(status, { plans: 1, [`plans.${column}`]: type });
    const clean = { a: plan("on", first), "a b": plan("off", second) };
    return outcomeOf(clean, [["order", "b a", plan("off", first)]]).found;
  };
  expect(ended("last", "plan.created", "plan.ended")).toBe("pass");
  expect(ended("last", "active", "ended")).toBe("plans.last?");
  expect(ended("status", "active", "ended")).toBe("lost");
});

test("a table of states is no history, although two members add a row to it", () => {
  const plans = (...all: string[]): Values => ({ orders: all.length, "orders.status": all.join(", ") });
  const clean = { a: plans("open"), "a b": plans("active", "open"), "a b c": plans("canceled", "open") };
  const facts = { members: ["a", "b", "c"], sameFacts: [] };
  expect(outcomeOf(clean, [["order", "a c b", plans("canceled", "open")]], facts).found).toBe("pass");
  expect(outcomeOf(clean, [["order", "a c b", plans("active", "open")]], facts).found).toBe("lost");
});
