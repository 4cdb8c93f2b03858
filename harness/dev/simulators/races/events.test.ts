import { expect, test } from "vitest";
import type { PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import { sequenceTrial } from "../../../journeys/plans/route-plans.ts";
import { tryOtherOrders } from "../../../journeys/trials/columns/races/event-trials.ts";
import { isLikeEvent, mayBeEvent, tryAsEvent } from "../../../journeys/trials/columns/races/possible-events.ts";
import { linesOf } from "../../testing/handler-sketch.ts";
import { idIn, type Script, script } from "./scripted-service.ts";
import { CHARGE, edit, hook, move, ORDERED, onOrder, PAY } from "./shop.ts";
import { extentOf, openOf, racesOf, standIn } from "./stand-in-route.ts";

const event = (name: string, does: string) => script(name, does, { onceBy: "event" });
const post = (name: string, does: string, more: Partial<Script> = {}) =>
  script(name, does, { body: { type: name }, ...more });
const measured = (key: string) => ({ key, measuredKey: {} }) as Partial<Script>;
const [A, E] = [script("A", "update a x, commit a"), event("E", "select b, update a x, commit a")];
const REPORT = post("report", edit("a"), { body: { charge: idIn("bank") } });

test.for<[string, Script[], string[], number?]>([
  [
    "each webhook of a call comes early",
    [CHARGE, hook(), hook({ path: "/other" })],
    ["early: charge waits for hook", "early: charge waits for other"],
  ],
  ["a webhook about something else does not come early", [CHARGE, hook({ body: { state: "charged" } })], []],
  [
    "a route that is left out gets no other order",
    [CHARGE, hook({ answer: "untested" }), { ...REPORT, answer: "untested" }],
    [],
  ],
  [
    "an event that wrote nothing races where it would write",
    [A, event("F", "skip a x, update a y")],
    ["A waits for F", "F waits for A"],
  ],
  [
    "a request of the same route that wrote nothing races too",
    [A, script("A", "skip a x, update a y")],
    ["A waits for A #2", "A #2 waits for A"],
  ],
  [
    "a refused request that wrote a record races too",
    [script("A", "select log, update a x"), script("B", "insert log, need a new, update a y")],
    ["A waits for B", "B waits for A"],
  ],
  [
    "an event that is refused before the request comes between its commits",
    [script("A", `${A.does}, update b`), event("F", "need a x")],
    ["A waits for F"],
  ],
  [
    "an event comes after each later event, even one that is then refused",
    [E, event("F", edit("c")), event("G", move("a", "x", "y"))],
    ["F, then E", "G, then E"],
  ],
  [
    "an event comes after one that it made idle",
    [E, event("F", "skip a x, update a y")],
    ["E waits for F", "F waits for E", "F, then E"],
  ],
  [
    "an event comes after a request that shares its row, or that it reads and is read by",
    [E, script("B", "update a"), script("C", "select a, insert b, insert z"), script("D", "select a, insert d")],
    ["B, then E", "C, then E"],
  ],
  [
    "an event comes after a request that names its row",
    [...ORDERED, { ...PAY, onceBy: "event" }, onOrder("B", "insert b")],
    ["B, then pay"],
    2,
  ],
  ["an event does not come after a request that needs it", [E, script("B", move("a", "x", "y"))], []],
  [
    "a request that is refused in both orders does not end the search",
    [E, event("F", "need a y"), event("G", edit("c"))],
    ["G, then E"],
  ],
  ["a possible report on a call comes early", [CHARGE, REPORT], ["as a guess, early: charge waits for report"]],
  [
    "a possible report comes after the next request of a user",
    [CHARGE, { ...REPORT, ...measured("e1") }, script("B", edit("a"))],
    ["as a guess, B, then report"],
    1,
  ],
  [
    "a possible event comes after each later one of its route",
    [post("P", edit("a")), post("P", edit("a")), post("P", edit("a")), post("Q", edit("a"))],
    ["as a guess, P #2, then P", "as a guess, P #3, then P"],
  ],
  [
    "possible events of two routes need ids and a common row",
    [
      post("P", edit("a"), measured("e1")),
      post("Q", edit("a"), measured("e2")),
      post("R", edit("b"), measured("e3")),
      post("S", edit("a")),
    ],
    ["as a guess, Q, then P"],
  ],
])("%s", async ([, scripts, lines, at]) => {
  const route = standIn(scripts, at);
  await tryOtherOrders(route, extentOf(true), ({ answer }) => answer !== "untested");
  expect(racesOf(route)).toEqual(lines);
  for (const { kind, expects } of route.played)
    if (kind === "early" || kind === "order") expect(expects).toEqual([[route.run.name, expect.any(String)]]);
});

test.for<[boolean, string[]]>([
  [
    true,
    [
      "before the read of b",
      "before the second call to bank",
      "before the write to a",
      "right after the second call to bank",
    ],
  ],
  [
    false,
    [
      "before the read of b",
      "before the write to a",
      "before the second call to bank",
      "right after the call to bank",
      "right after the read of b",
      "right after the write to a",
      "right after the second call to bank",
    ],
  ],
])("an early webhook comes at the pauses after the first call (quick: %s)", async ([isQuick, lines]) => {
  const route = standIn([script("A", "select a, call bank, select b, update a, call bank"), hook({ path: "/B" })]);
  await tryOtherOrders(route, extentOf(isQuick), () => true);
  expect(linesOf(route.played)).toEqual(lines);
});

test.for([
  [true, 12, 1],
  [false, 13, 0],
] as const)("orders beyond the bound stay open (quick: %s)", async ([isQuick, ...counts]) => {
  for (const nth of [(at: number) => event(`E${at}`, edit("a")), () => post("P", edit("a"))]) {
    const route = standIn(Array.from({ length: 14 }, (_, at) => nth(at)));
    await tryOtherOrders(route, extentOf(isQuick), () => true);
    expect([route.played.length, openOf(route).length]).toEqual(counts);
  }
});

test.for<[Partial<Script>, boolean, boolean]>([
  [{}, true, false],
  [{ user: 1 }, true, false],
  [{ answer: "once" }, true, false],
  [{ route: "POST /a/:id", ...measured("e1") }, true, true],
  [{ route: "POST /a/:id" }, false, false],
  [{ onceBy: "event" }, false, true],
  [{ key: "k1" }, false, false],
  [{ isScheduled: true }, false, false],
  [{ answer: "allowed" }, false, false],
  [{ body: {} }, false, false],
  [{ does: "need a x" }, false, false],
])("a request with %j may be an event: %s", ([more, ...expected]) => {
  const { request, all } = standIn([post("P", edit("a"), more)]);
  expect([mayBeEvent(request, all), isLikeEvent(request, all)]).toEqual(expected);
});

test("both of two updates that carry their order may be events", () => {
  const { all } = standIn(
    [1, 2].map((version) => post("P", edit("a"), { route: "POST /a/:id", body: { version, to: `s${version}` } })),
  );
  expect(all.map((one) => mayBeEvent(one, all))).toEqual([true, true]);
});

test.for([
  ["success", ["open: the sender of P"]],
  ["refusal", []],
] as const)(
  "harm at any arrival of a possible event raises a question, unless it is refused (%s)",
  async ([reading, open]) => {
    const route = standIn([post("P", edit("a"))]);
    Object.assign(route.run.player, {
      play: ({ words }: PlannedTrial) => ({
        words,
        play: { end: { responses: [{ reading: "success" }, { reading }] } },
      }),
      reviewInFull: ({ words }: PlannedTrial) => ({
        level: words === "right" ? "note" : "failure",
        places: words === "harmful" ? ["a"] : [],
      }),
    });
    await tryAsEvent(
      route,
      route.request,
      ["right", "odd", "harmful"].map((one) => sequenceTrial("order", [one])),
      "late",
    );
    expect(openOf(route)).toEqual(open);
  },
);
