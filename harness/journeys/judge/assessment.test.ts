/**
 * These fixtures have no `evidence` about table roles, like histories of earlier releases.
 * policy.test.ts covers the rules that need it.
 */

import { describe, expect, test } from "vitest";
import { FAULT, group, KEYED, played, REFUSES, row, set } from "../../dev/testing/trial-sketch.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateChange } from "../../model/run/state-changes.ts";
import { countedTrials } from "./counted-trials.ts";
import { recoveryQuestions } from "./recovery-question.ts";
import { isProved } from "./route-defects.ts";
import { reviewTrial } from "./route-judge.ts";
import { routeObstacles } from "./scorecard.ts";

const order = () => row("orders", { total: "30" });
const item = () => row("items", { price: "30" });
const debit = (now: number) => set("balance", "100", String(now));
const mail = (): StateChange => ({ place: "POST /mails at mail", kind: "call", cells: {} });

const levelOf = (...given: Parameters<typeof reviewTrial>) => reviewTrial(...given).level;

describe("a race", () => {
  const clean = { A201: [order(), debit(70)], "A201 A201": [order(), order(), debit(40)] };

  test("may run twice without a key, and never with one", () => {
    const twice = played("A201 A201", [order(), order(), debit(40)]);
    expect(levelOf(group(clean), twice)).toBe("right");
    expect(levelOf(group(clean, KEYED), twice)).toBe("failure");
  });

  test("needs one sequence for its whole state, so a lost update fails", () => {
    expect(reviewTrial(group(clean), played("A201 A201", [order(), order(), debit(70)])).sites).toEqual([
      "less wallets.balance",
    ]);
  });

  test("may refuse one request, which must then leave nothing", () => {
    expect(levelOf(group(clean), played("A201 A409", clean.A201))).toBe("right");
    expect(levelOf(group(clean), played("A201 A409", clean["A201 A201"]))).toBe("failure");
  });

  test("fails if both succeed where each order refuses one, even with a clean state", () => {
    const [shipped, cancelled] = [[set("status", "paid", "shipped")], [set("status", "paid", "cancelled")]];
    const pair = group({ "A200 B409": shipped, "B200 A409": cancelled }, REFUSES);
    expect(levelOf(pair, played("B200 A409", cancelled))).toBe("right");
    expect(levelOf(pair, played("B200 A200", shipped))).toBe("failure");
  });

  test("a column that is named like a count of tries is a question only beside another write", () => {
    const lost = (column: string, others: StateChange[]) => {
      const once = [set(column, "0", "1"), ...others];
      return levelOf(group({ A200: once, "A200 A200": [set(column, "0", "2"), ...others] }), played("A200 A200", once));
    };
    const paid = set("status", "open", "paid");
    expect(lost("attempts", [{ ...paid, place: "orders" }])).toBe("question");
    expect(lost("attempts", [])).toBe("failure");
    expect(lost("claimed", [{ ...paid, place: "orders" }])).toBe("failure");
  });

  test.each([
    ["DELETE /files/:id", "note"],
    ["POST /codes/redeem", "failure"],
  ])("two users who both succeed on %s and remove one row are a %s", (route, level) => {
    const removed: StateChange[] = [{ place: "files", kind: "delete", row: "1", cells: {} }];
    const pair = group({ "A200 B404": removed, "B200 A404": removed }, { ...REFUSES, route });
    expect(levelOf(pair, played("A200 B200", removed, { sent: [route, `${route} as another user`] }))).toBe(level);
  });

  test("keeps a server error for the duplicate visible", () => {
    expect(levelOf(group(clean, KEYED), played("A201 A500", clean.A201))).toBe("note");
  });
});

describe("after a fault", () => {
  test("a 409 is right if the work is done, and fails if only the key is there", () => {
    const route = group({ A201: [row("idempotency_keys"), order()] }, { ...KEYED, ...REFUSES });
    expect(levelOf(route, played("A500 A409", [row("idempotency_keys"), order()], FAULT))).toBe("right");
    expect(levelOf(route, played("A500 A409", [row("idempotency_keys")], FAULT))).toBe("failure");
  });

  test("a best-effort row is a note, while a half-written order and an empty success fail", () => {
    const route = group({ A201: [order(), item(), row("timeline")] }, { unread: ["timeline", "items"] });
    expect(levelOf(route, played("A201", [order(), item()], FAULT))).toBe("note");
    expect(levelOf(route, played("A201", [order(), row("timeline")], FAULT))).toBe("failure");
    expect(levelOf(route, played("A500 A201", [order(), order(), item(), row("timeline")], FAULT))).toBe("failure");
    expect(levelOf(group({ A201: [row("tags")] }), played("A201", [], FAULT))).toBe("failure");
  });

  test("a booking that was reversed is a note, unless the balance is wrong", () => {
    const entries = (...amounts: number[]) => amounts.map((amount) => row("entries", { amount: String(amount) }));
    const route = group({ A201: [...entries(-30), debit(70)] });
    expect(levelOf(route, played("A500 A201", [...entries(-30, 30, -30), debit(70)], FAULT))).toBe("note");
    expect(levelOf(route, played("A500 A201", [...entries(-30, 30, -30), debit(100 + 30)], FAULT))).toBe("failure");
  });

  test("a second call fails, unless its dependency takes no key", () => {
    const again = played("A500 A201", [order(), mail(), mail()], FAULT);
    const clean = { A201: [order(), mail()] };
    expect(levelOf(group(clean, KEYED), again)).toBe("failure");
    expect(levelOf(group(clean, { ...KEYED, faultMay: { [mail().place]: "repeat" } }), again)).toBe("note");
  });
});

test("the name of a log excuses neither an amount nor the only write of a keyed request", () => {
  const twice = (...changes: (() => StateChange)[]) => {
    const once = changes.map((make) => make());
    return levelOf(
      group({ A201: once }, KEYED),
      played("A201 A201", [...once, ...changes.slice(-1).map((make) => make())]),
    );
  };
  expect(twice(order, () => row("audit_log"))).toBe("question");
  expect(twice(order, () => row("credit_history", { amount: "5" }))).toBe("failure");
  expect(twice(() => row("audit_log"))).toBe("failure");
});

test("a name excuses no amount, and no row that the service guards against a repeat", () => {
  const locked = (now: string) => [set("locked_balance", "0", now)];
  expect(levelOf(group({ A201: locked("5") }, KEYED), played("A201 A201", locked("10")))).toBe("failure");
  const attempts = [row("quiz_attempts"), row("quiz_attempts")];
  expect(levelOf(group({ A201: attempts.slice(1) }, REFUSES), played("A201 A201", attempts))).toBe("failure");
});

test("an order without an amount of its own is still half written without its items", () => {
  const orphan = played("A500 A201", [row("orders"), row("orders"), item()], FAULT);
  expect(levelOf(group({ A201: [row("orders"), item()] }), orphan)).toBe("failure");
});

test("a page may fill its cache twice, and must not move an amount twice", () => {
  const page = group({ A200: [row("thumbnails"), debit(70)] }, { ...REFUSES, isPage: true });
  expect(levelOf(page, played("A200 A200", [row("thumbnails"), row("thumbnails"), debit(70)]))).toBe("note");
  expect(levelOf(page, played("A200 A200", [row("thumbnails"), debit(40)]))).toBe("failure");
});

test("another payload under a used key must not get a success", () => {
  const route = group({ A201: [order()] }, KEYED);
  const other = (told: string) => played(told, [order()], { kind: "variation" }, { expects: [["A"]] });
  expect(levelOf(route, other("A201 B422"))).toBe("right");
  expect(levelOf(route, other("A201 B201"))).toBe("failure");
});

test("a late event must not undo the request before it", () => {
  const refunded = [set("status", "shipped", "refunded")];
  const route = group({ B200: refunded, "A200 B200": refunded }, { onceBy: { A: "event" } });
  const late = (changes: StateChange[]) => played("B200 A200", changes, { kind: "order" }, { expects: [["A", "B"]] });
  expect(levelOf(route, late(refunded))).toBe("right");
  expect(levelOf(route, late([set("status", "shipped", "paid")]))).toBe("failure");
});

test("only a second play reaches the ledger, and one that waits for a slow poll prevents a pass instead", () => {
  const lost = (end: object) => group({ A201: [order(), mail()] }, KEYED, [played("A201", [order()], FAULT, end)]);
  const slow = lost({ isSecondPlay: true, slowPoll: "the sweep" });
  expect([lost({}), lost({ isSecondPlay: true }), slow].map((one) => countedTrials(one).length)).toEqual([0, 1, 0]);
  expect(routeObstacles(slow).join()).toContain("was not tested, because the sweep runs too seldom");
});

test("work that is stored and unfinished is a question that names its setting, and no failure", () => {
  const trial = played("A201", [order()], FAULT, { isSecondPlay: true, storedIn: "orders" });
  const route = group({ A201: [order(), mail()] }, KEYED, [trial]);
  expect(countedTrials(route)).toEqual([]);
  expect(routeObstacles(route).join()).toContain("stays unfinished in orders");
  expect(recoveryQuestions([route, route]).map(({ choices }) => choices.at(-1)?.line)).toEqual([
    "work: { comesBackMs: 0 }",
  ]);
});

test("a clean play that has outlasted its keys explains a trial with a fault, and no fast one", () => {
  const waited = played("A201", [order()], { kind: "clean" }, { hasOutlastedKeys: true });
  const route = group({ A201: [order(), item()] }, KEYED, [waited]);
  expect([FAULT, {}].map((more) => levelOf(route, played("A201", [order()], more)))).toEqual(["right", "failure"]);
});

describe("the exceptions that a verdict needs", () => {
  const withRules = (route: RouteGroup, rules: object) => ({ ...route, rules: { ...route.rules, ...rules } });

  test("`tables.sometimes` allows a missing row, and no second one", () => {
    const route = withRules(group({ A201: [order(), item()] }, KEYED), { sometimes: ["items"] });
    expect(levelOf(route, played("A201 A201", [order()]))).toBe("note");
    expect(levelOf(route, played("A201 A201", [order(), item(), item()]))).toBe("failure");
  });

  test("`tables.count` includes a count of tries only if it names the column", () => {
    const route = group({ A201: [order(), set("attempts", "0", "1")] }, KEYED);
    const twice = played("A201 A201", [order(), set("attempts", "0", "2")]);
    expect(levelOf(withRules(route, { count: ["wallets"] }), twice)).toBe("question");
    expect(levelOf(withRules(route, { count: ["wallets.attempts"] }), twice)).toBe("failure");
  });

  test("a hold that expires is an effect if its request writes nothing else", () => {
    const hold = (): StateChange => ({ ...row("redis:seat:*"), expires: true });
    expect(levelOf(group({ A201: [hold()] }, REFUSES), played("A201 A409", [hold(), hold()]))).toBe("failure");
  });

  test.each([[[-30, 30]], [[0.1, 0.2, -0.3]]])(
    "a double entry of %j that is booked twice is no reversal",
    (amounts) => {
      const entry = () => amounts.map((amount) => row("entries", { amount: String(amount) }));
      const twice = played("A500 A201", [...entry(), ...entry()], FAULT);
      expect(levelOf(group({ A201: entry() }, KEYED), twice)).toBe("failure");
    },
  );

  test("a cancelled row is an effect of the route that cancels", () => {
    const refund = () => row("refunds", { status: "cancelled", amount: "30" });
    expect(levelOf(group({ A201: [refund()] }, KEYED), played("A201 A201", [refund(), refund()]))).toBe("failure");
  });

  test("a stored failure may be final for a client, but not for an event or as a conflict", () => {
    const failed = [row("payments", { status: "failed" })];
    const clean = { A201: [row("payments", { status: "paid" }), debit(70)] };
    const ofEvent = { ...KEYED, onceBy: { A: "event" } } as const;
    expect(levelOf(group(clean, KEYED), played("A402 A402", failed, FAULT))).toBe("note");
    expect(levelOf(group(clean, KEYED), played("A500 A409", failed, FAULT))).toBe("failure");
    expect(levelOf(group(clean, ofEvent), played("A402 A402", failed, FAULT))).toBe("failure");
  });

  test("without a key, a retry may be refused if nothing was done, but it must not fail for ever", () => {
    const route = group({ A201: [order()] });
    expect(levelOf(route, played("A500 A400", [], FAULT))).toBe("note");
    expect(levelOf(route, played("A500 A500", [], FAULT))).toBe("failure");
  });

  test("only a fault excuses a second call without a key", () => {
    const route = group({ A201: [order(), mail()] }, { ...KEYED, faultMay: { [mail().place]: "repeat" } });
    expect(levelOf(route, played("A201 A201", [order(), mail(), mail()]))).toBe("failure");
  });

  test("a handler may go on without a plain row, unless it has a key or the row is named as an effect", () => {
    const without = (table: string, facts = {}) =>
      levelOf(group({ A201: [order(), row(table)] }, facts), played("A201", [order()], FAULT));
    expect([without("tags"), without("tags", KEYED), without("outbox")]).toEqual(["note", "failure", "failure"]);
  });

  test("each scheduled run may log what it has done", () => {
    const run = (done: number) => row("batches", { billed: String(done) });
    const clean = { A200: [order(), run(3)], "A200 A200": [order(), run(3), run(0)] };
    const split = played("A500 A200", [order(), run(2)], FAULT);
    expect(levelOf(group(clean, { isScheduled: true }), split)).toBe("note");
    expect(levelOf(group(clean), split)).toBe("failure");
  });
});

test("a counter in `tables.count` is an effect, also while its row is new", () => {
  const once = [row("error_logs", { errors: "1" }), set("attempt", "1", "2", "messages")];
  const route = group({ A200: once, "A200 A200": once }, { repeat: { effect: "changes-nothing", status: 200 } }, [
    played("A200 A200", once),
  ]);
  expect([[], ["error_logs.errors"]].map((count) => isProved({ ...route, rules: { ...route.rules, count } }))).toEqual([
    false,
    true,
  ]);
});
