import { expect, test } from "vitest";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import { conflictFactsOf } from "../../../journeys/trials/columns/races/pairs.ts";
import { type Conflict, conflictsBetween } from "../../../journeys/trials/experiments/rivals/conflicts.ts";
import { meetingOn } from "../../../journeys/trials/experiments/rivals/meeting.ts";
import { candidatesFor } from "../../../journeys/trials/experiments/rivals/setups.ts";
import { type Script, script } from "./scripted-service.ts";
import { edit, move, ORDERED, onOrder, order, PAY, signUp } from "./shop.ts";
import { standIn } from "./stand-in-route.ts";

const BOB = [signUp("bob"), order(2)];
const BUY = onOrder("buy", `select items, ${edit("a")}`);

/** The conflict of the last request with the named one. */
function conflictOf(scripts: readonly Script[], name: string, kind: string) {
  const route = standIn(scripts, -1);
  const facts = conflictFactsOf(route);
  const all = conflictsBetween(route.request, facts.recording.named(name), facts);
  return { route, ...facts, conflict: all.find((one) => one.kind === kind) ?? ({ ...all[0], kind } as Conflict) };
}

test.for<[string, Parameters<typeof conflictOf>, string[]]>([
  [
    "a shared row go from a new user to the same objects",
    [
      [
        ...ORDERED,
        ...BOB,
        script("fill", "insert items", { user: 1 }),
        script("agree", "insert terms", { user: 1 }),
        BUY,
      ],
      "buy",
      "column",
    ],
    [
      "customer: signup, order, fill, buy as new",
      "customer: signup, order, fill, agree, buy as new",
      "customer: order, fill, buy as order #2",
      "customer: order, fill, agree, buy as order #2",
      "objects: order, fill, buy",
      "objects: order, fill, agree, buy",
      "nothing: buy",
    ],
  ],
  [
    "a row of seeded users borrow two of them, first one of the same route",
    [
      [
        script("x", "insert b", { user: 2 }),
        script("y", "insert b", { user: 3 }),
        ...[4, 1].map((user) => script("A", edit("a"), { user })),
      ],
      "A #2",
      "column",
    ],
    ["customer: A #2 as A", "customer: A #2 as x", "objects: A #2"],
  ],
  [
    "the objects of two users begin with the owner, from either side",
    [[...ORDERED, PAY, ...BOB, onOrder("tip", edit("orders"), 2, { user: 2 })], "pay", "column"],
    ["objects: pay aimed as tip", "objects: pay aimed", "objects: tip aimed as pay", "objects: signup #2, tip aimed"],
  ],
  [
    "a shared row of two users keep both users first",
    [[signUp(), signUp("bob"), ...[1, 2].map((user) => script(`R${user}`, edit("a"), { user }))], "R1", "column"],
    ["objects: R1", "objects: R2", "nothing: R1 as R2", "nothing: R2 as R1"],
  ],
  [
    "a count give a new user the same object, and then their own",
    [[...ORDERED, onOrder("book", "select b, insert b")], "book", "mutual"],
    ["customer: signup, book as new", "customer: signup, order, book as new"],
  ],
  [
    "a second object repeat its steps",
    [[signUp(), script("agree", "insert terms", { user: 1 }), order(), PAY], "pay", "read"],
    ["objects: order, pay", "objects: agree, order, pay"],
  ],
  [
    "the job of a creator follow its response",
    [[signUp(), { ...order(), does: "insert orders, job, select orders" }, PAY], "order", "job"],
    ["nothing: pay following"],
  ],
  [
    "a creator that reads send it again",
    [
      [
        signUp(),
        script("fill", "insert items", { user: 1 }),
        { ...order(), does: "select items, select orders, insert orders" },
        PAY,
      ],
      "order",
      "mutual",
    ],
    ["nothing: order", "objects: fill, order"],
  ],
  ["a row with a random id and its creator are none", [[...ORDERED, PAY], "order", "row"], []],
])("the setups for %s", ([, given, lines]) => {
  const { recording, conflict } = conflictOf(...given);
  const all = candidatesFor(recording, conflict).map(({ owns, setup }) => {
    const { prerequisites, action, aim, isNewCustomer, customerOf, followsAnchor } = setup;
    return [
      `${owns}:`,
      [...prerequisites, action].join(", "),
      aim && "aimed",
      isNewCustomer && "as new",
      customerOf && `as ${customerOf}`,
      followsAnchor && "following",
    ]
      .filter(Boolean)
      .join(" ");
  });
  expect(all).toEqual(lines);
});

const B = script("B", edit("a"));

// Each case replaces some handlers after the recording.
test.for<[string, Script[], Record<string, string>, string]>([
  ["changes nothing is not ready", [B], { B: "insert log" }, "open, 2 between"],
  ["writes another table is not ready", [B], { B: "update b" }, "open, 2 between"],
  ["follows the anchor on its row is apart", [B], { B: "need a new+, update a" }, "apart, 2 between"],
  ["follows the anchor on another table is not apart", [B], { B: "need a new+, update b" }, "open, 2 between"],
  ["is refused after a write is not apart", [B], { B: "update a, need a x" }, "open, 2 between"],
  [
    "has a setup that stops the anchor elsewhere is not apart",
    [order(0), onOrder("B", edit("a"), 1, { user: 0 })],
    { order: "update b, insert orders", A: "need b new, need a new, update a" },
    "open, 1 between",
  ],
  [
    "has a setup that uses up the row is apart",
    [order(0), onOrder("B", edit("a"), 1, { user: 0 })],
    { order: "update a, insert orders", A: move("a", "new", "x") },
    "apart, 1 between",
  ],
  [
    "has a setup that turns the anchor from the row is not ready",
    [order(0), onOrder("B", edit("a"), 1, { user: 0 })],
    { order: "update b x, insert orders", A: "insert b, skip b x, need a new, update a" },
    "open, 1 between",
  ],
])("a rival that %s", async ([, later, handlers, expected]) => {
  // Mark A as `untested`, so that no setup sends a copy of it.
  const route = standIn([
    script("A", `select b, select log, ${move("a", "new", "new+")}`, { answer: "untested" }),
    ...later,
  ]);
  const [conflict] = conflictsBetween(route.request, route.all.at(-1) as JourneyRequest, conflictFactsOf(route));
  for (const one of route.all) if (handlers[one.name]) Object.assign(one, { does: handlers[one.name] });
  const { ready, isApart, between } = await meetingOn(route, conflict as Conflict);
  expect(
    ready ? `ready beside ${ready.rivals.anchor}` : `${isApart ? "apart" : "open"}, ${between.length} between`,
  ).toEqual(expected);
});

test("the refusal of a new user on a shared row is kept when the recorded user is ready", async () => {
  const { route, conflict } = conflictOf(
    [signUp(), ...["A", "B"].map((name) => script(name, `need b new, ${edit("a")}`, { user: 1 }))],
    "A",
    "column",
  );
  Object.assign(route.all[0] ?? {}, { does: "update b, insert users" });
  const { ready, problemOfCustomer } = await meetingOn(route, conflict);
  expect([ready?.candidate.owns, problemOfCustomer]).toEqual(["objects", "A was refused with 409"]);
});
