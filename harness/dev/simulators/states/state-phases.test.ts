import { expect, test } from "vitest";
import { tryRacesInStates } from "../../../journeys/trials/columns/races/state-races.ts";
import { tryRetriesInStates } from "../../../journeys/trials/columns/retry/state-retries.ts";
import { tryStates } from "../../../journeys/trials/columns/retry/state-trials.ts";
import type { ObjectAction } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import { chain, refusing } from "./machine.ts";
import { candidatesInStates, type OrderCase, type OrderSetting } from "./order-routes.ts";

const ORDER = { machine: { new: { pay: "paid" }, paid: { cancel: "gone", ship: "sent" } } };
const RETRY = "try repeat: pay after [pay, cancel]";

test.for<OrderCase>([
  ["a retry follows an action that the test sent only to another object", ORDER, [RETRY]],
  [
    "a retry follows an action that books nothing",
    {
      ...ORDER,
      steps: ({ name }, { path }) => name === "cancel" && path.length === 1 && { outcome: "runs", moves: [] },
    },
    [RETRY],
  ],
  [
    "a retry follows an action two steps later",
    { machine: { new: { pay: "paid" }, paid: { ship: "sent" }, sent: { cancel: "gone" } } },
    ["try repeat: pay after [pay, ship, cancel]"],
  ],
  ["a retry follows each new action", { ...ORDER, shipsOther: true }, [RETRY, "try repeat: pay after [pay, ship]"]],
  ["no retry follows a refused action", { machine: chain(1) }, []],
  ["the id of a deleted object is not retried", { ...ORDER, request: { mayNameObject: true } }, []],
  ["a failed repeat is not retried in other states", { ...ORDER, hasFailedRepeat: true }, []],
])("%s", async ([, setting, lines]) => expect(await candidatesInStates(tryRetriesInStates, setting)).toEqual(lines));

const AGAIN = { machine: { new: { pay: "paid" }, paid: { pay: "paid" } } };
const LOST = { ...AGAIN, saved: [refusing(["pay"], "pay")] };
const RUNS_AGAIN = { facts: { repeat: { effect: "runs-again" } } };
const ASKED = expect.stringMatching(/^retry undecided: .* answer the question/);
const SWALLOWS: OrderSetting = {
  machine: { new: { pay: "paid" }, paid: { cancel: "new" } },
  steps: ({ name }, { path }) =>
    name === "pay" && path.length === 2 && { outcome: "ignored", moves: [], cellChanges: [] },
};
const CYCLE: OrderSetting = {
  machine: SWALLOWS.machine,
  steps: ({ name }, { path }) =>
    name === "cancel" && path.at(-1)?.step.name === "pay" && { outcome: "runs", moves: [] },
};
const UNBOOKED: OrderSetting = {
  ...ORDER,
  saved: [{ after: [], steps: { pay: "books" } }],
  steps: ({ name }, { path }) => name === "pay" && path.length === 0 && { outcome: "runs", moves: [] },
};
const failing = ({ request }: ObjectAction) => ({
  sent: { ...request, response: { ...request.response, status: 500 } },
});
const answered = (setting: string, answer: string) => ({ journey: { [setting]: { "POST /orders/:id/pay": answer } } });

test.for<OrderCase>([
  ["a guarded order has no suspects", ORDER, []],
  ["a lost guard goes before a question", LOST, ["try savedState: pay after [pay]"]],
  [
    "each lost guard is tried until one is confirmed",
    { ...AGAIN, ...RUNS_AGAIN, saved: [refusing([], "pay"), ...LOST.saved], review: { level: "right" } },
    ["try savedState: pay after []", "try savedState: pay after [pay]"],
  ],
  [
    "a suspect stays open while an earlier job books",
    { ...LOST, ...RUNS_AGAIN, end: { changes: [{ kind: "insert", place: "pay", cells: {} }] } },
    [expect.stringMatching(/^retry open: the job of an earlier step/)],
  ],
  [
    "a line with a renamed step keeps the run from passing",
    { ...ORDER, saved: [refusing(["send"], "pay")] },
    [expect.stringMatching(/^retry undecided: saved states/)],
  ],
  [
    "a line behind a step that is now refused only takes the tick",
    { ...ORDER, saved: [refusing(["ship"], "pay")] },
    [expect.stringMatching(/^retry open: saved states/)],
  ],
  [
    "a line behind a step that may only lack stock keeps the run from passing",
    { ...ORDER, saved: [refusing(["ship"], "pay")], steps: () => ({ mayLackHeadroom: true }) },
    [expect.stringMatching(/^retry undecided: saved states/)],
  ],
  [
    "a line behind a server error keeps the run from passing",
    { ...ORDER, saved: [refusing(["ship"], "pay")], steps: ({ name, action }) => name === "ship" && failing(action) },
    [expect.stringMatching(/^retry undecided: saved states.*now gets 500/)],
  ],
  ["a lost booking raises a question", UNBOOKED, [expect.stringMatching(/^retry undecided: .* a lost booking$/)]],
  [
    "a booking that only comes late raises no question",
    { ...UNBOOKED, end: { changes: [{ kind: "call", place: "POST /charges at bank", cells: {} }] } },
    [],
  ],
  [
    "a booking in a table that the snapshot lists as a log raises no question",
    {
      ...UNBOOKED,
      facts: { snapshot: { logs: ["pay"] } },
      end: { changes: [{ kind: "insert", place: "pay", cells: { booked: "500" } }] },
    },
    [],
  ],
  ["a second booking raises a question", AGAIN, ["ask secondUse: pay after [pay]", ASKED]],
  [
    "the answer once does not excuse a second booking",
    { ...AGAIN, request: { answer: "once" } },
    ["ask secondUse: pay after [pay]", ASKED],
  ],
  [
    "a second booking that a setting forbids fails",
    { ...AGAIN, ...answered("secondUse", "once") },
    ["try secondUse: pay after [pay]"],
  ],
  [
    "a second booking against the answer fails without a change of state",
    { machine: { new: { pay: "new" } }, request: { scope: { parts: [":id"] } } },
    ["try secondUse: pay after [pay]"],
  ],
  ["an allowed second booking is no suspect", { ...AGAIN, request: { answer: "allowed" } }, []],
  ["a booking in an edited state is no suspect", { ...AGAIN, steps: () => ({ isEdited: true }) }, []],
  ["a swallowed step raises a question", SWALLOWS, ["ask afterUndo: pay after [pay, cancel]", ASKED]],
  [
    "a swallowed step that must run fails",
    { ...SWALLOWS, ...answered("afterUndo", "runs") },
    ["try afterUndo: pay after [pay, cancel]"],
  ],
  [
    "the answer is checked after the search",
    { ...ORDER, request: { scope: { parts: ["coupon"] } } },
    [expect.stringMatching(/^retry undecided: found `coupon`/)],
  ],
  ["a search that is complete to its depth leaves no retry open", { machine: chain(11), ...RUNS_AGAIN }, []],
  ["a booking after a cycle raises a question", CYCLE, ["ask secondUse: pay after [pay, cancel]", ASKED]],
  [
    "a booking after a cycle fails if it may happen only once",
    { ...CYCLE, ...answered("secondUse", "once") },
    ["try secondUse: pay after [pay, cancel]"],
  ],
  [
    "another amount in between does not excuse the second booking",
    {
      ...CYCLE,
      steps: ({ name }, { path }) =>
        name === "cancel" && path.length === 1 && { moves: [{ site: "fees", amount: 2, pattern: { place: "fees" } }] },
    },
    ["ask secondUse: pay after [pay, cancel]", ASKED],
  ],
  ["a booking that was taken back may happen again", { machine: CYCLE.machine, ...answered("secondUse", "once") }, []],
])("%s", async ([, setting, lines]) => expect(await candidatesInStates(tryStates, setting)).toEqual(lines));

test.for([answered("secondUse", "once"), answered("afterUndo", "runs"), { request: { scope: { parts: [":id"] } } }])(
  "state in memory leaves the promise %j open",
  async (promise) => {
    const lines = await candidatesInStates(tryStates, { ...ORDER, ...promise, plays: { losesMemory: true } });
    expect(lines.at(-1)).toMatch(/^retry open: .* its state in memory$/);
  },
);

test("the first step that breaks a rule is played as a baseline", async () => {
  const played: string[] = [];
  const baselines = { of: (sent: readonly string[]) => played.push(...sent) };
  await candidatesInStates(tryStates, {
    machine: chain(3),
    ...RUNS_AGAIN,
    baselines,
    steps: (_, { path }) => ({ breaksRule: path.length > 0 }),
  });
  expect(played).toEqual([expect.stringMatching(/pay \(orders after pay\)/)]);
});

const CHOICE = { machine: { new: { cancel: "gone", pay: "paid", ship: "sent" } } };
const races = (...rivals: string[]) => rivals.map((one) => `try at-once: pay with ${one} after []`);
const changes = [{ kind: "update", place: "orders", cells: {} }] as const;

test.for<OrderCase>([
  ["a route races each pair whose first step it has", { ...CHOICE, hasFailedRace: true }, races("pay", "ship")],
  [
    "a route takes over the pair of an untested route",
    { ...CHOICE, otherRuns: { facts: { notTested: "refused" } } },
    races("cancel", "pay", "ship"),
  ],
  [
    "a route takes over the pair of a route that writes only records",
    { ...CHOICE, otherRuns: { writesOnlyRecords: true } },
    races("cancel", "pay", "ship"),
  ],
  [
    "a route takes over the pair of a costly route",
    { ...CHOICE, others: { plays: { isCostly: true } } },
    races("cancel", "pay", "ship"),
  ],
  ["a quick run races the same pairs", { ...CHOICE, isQuick: true }, races("pay", "ship")],
  [
    "after a failure, a quick run still races for its partners",
    { ...CHOICE, isQuick: true, hasFailedRace: true },
    [...races("ship"), "races open: another race of this route has failed"],
  ],
  [
    "only a pair that does its recorded work is settled",
    { ...CHOICE, steps: () => ({ changes }) },
    [...races("ship"), "races pair-as-recorded"],
  ],
  [
    "a race whose request is refused after a restore stays open",
    { machine: chain(1), end: { responses: [] } },
    [expect.stringMatching(/^races open: no race began/)],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesInStates(tryRacesInStates, setting)).toEqual(lines));

test("a search that is complete to its depth leaves no race open", async () => {
  expect(String(await candidatesInStates(tryRacesInStates, { machine: chain(11) }))).not.toContain("stopped at");
});
