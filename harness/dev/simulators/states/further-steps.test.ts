import { expect, test } from "vitest";
import type { Resource } from "../../../journeys/trials/experiments/limits/resources.ts";
import type { Transition } from "../../../journeys/trials/experiments/states/explorer.ts";
import type { ObjectAction } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import { checkSaved, reverses } from "../../../journeys/trials/experiments/states/saved-guards.ts";
import { searchOf } from "../../../journeys/trials/experiments/states/search.ts";
import { shopRoute } from "../keys/shop-route.ts";
import { chain, explorerOn, type Machine, type Options, refusing } from "./machine.ts";

interface Setting extends Options {
  readonly limit?: object;
  readonly resources?: readonly string[];
}

/** Searches the states of a machine in which every variant of `pay` behaves like the plain request. */
async function statesOf(machine: Machine, { limit, resources = [], ...options }: Setting) {
  const [explorer, { route }] = [explorerOn(machine, { actions: ["pay"], ...options }), shopRoute({})];
  const action = Object.assign(explorer.kind.actions[0] as ObjectAction, { request: route.request });
  const { take } = explorer;
  explorer.take = async (from, step) =>
    step.action.age ? undefined : Object.assign((await take(from, { ...step, way: "plain" })) as Transition, { step });
  Object.assign(route.run.judge, { bookingsIn: () => [] });
  Object.assign(explorer, { sender: { route }, limits: new Map([[action, limit]]) });
  explorer.resources.set(action, {
    sure: resources.map((site) => ({ site, levelIn() {} }) as unknown as Resource),
    possible: [],
  });
  return (await searchOf(explorer)).states;
}

test.for<[string, Setting, string[]]>([
  ["a huge amount above a fixed limit", { limit: { largest: 9, huge: 99 } }, ["pay with a huge amount"]],
  ["no other amount without a limit", { limit: { largest: 99, huge: 99 } }, []],
  ["more than a stored limit", { limit: { site: "a.b" } }, ["pay with more than a.b"]],
  [
    "all of a divisible limit, and more",
    { limit: { site: "a.b", isDivisible: true } },
    ["pay with all of a.b", "pay with more than a.b"],
  ],
  [
    "too little of each resource",
    { resources: ["a.b", "c.d"] },
    ["pay with too little a.b", "pay with too little c.d"],
  ],
])("a step with an effect is also tried with %s", async ([, setting, names]) => {
  const [first] = await statesOf(chain(1), setting);
  expect(first?.transitions.map(({ step }) => step.name)).toEqual(["pay", ...names]);
});

test.for<[string, NonNullable<Options["facts"]>, boolean]>([
  ["who can take the first step", () => false, true],
  ["who lacks funds as the first one did", () => ({ isEdited: true }), true],
  ["unless only that one lacks funds", ({ name }) => ({ isEdited: name !== "pay" }), false],
  ["unless that one is always refused", ({ name }) => name !== "pay" && { outcome: "refused" }, false],
])("a refused repeat is tried after a new setup, and by another customer %s", async ([, facts, hasOther]) => {
  const [, paid] = await statesOf(chain(1), { facts });
  expect(paid?.transitions.map(({ step }) => step.way)).toEqual(["plain", ...(hasOther ? ["other"] : []), "refilled"]);
});

test.for<[string, Setting, string[]]>([
  ["its recorded amount", {}, ["pay"]],
  ["its largest amount", { limit: { recorded: 5, largest: 9, huge: 99 } }, ["pay with a large amount"]],
  ["both much and little of its resource", { resources: ["a.b"] }, ["pay with more room", "pay"]],
])("a step that books again is repeated up to its limit with %s", async ([, setting, names]) => {
  const facts: Options["facts"] = (_, { path }) => path.length >= 3 && { outcome: "refused" };
  const states = await statesOf(
    { new: { pay: "new" } },
    { limit: { recorded: 5, largest: 5, huge: 99 }, actions: ["pay", "ship"], facts, ...setting },
  );
  const ends = states.filter(({ after }) => after.at(-1)?.endsWith("its limit"));
  expect(ends.map(({ after }) => String(after))).toEqual(names.map((one) => `${one} up to its limit`));
  for (const { transitions } of ends)
    expect(transitions.map(({ step, outcome }) => `${step.action.name} ${outcome}`)).toEqual([
      "ship refused",
      "pay refused",
    ]);
});

test("a refusal that does not come again is no limit", async () => {
  let tries = 0;
  const facts: Options["facts"] = (_, { path }) => path.length === 5 && tries++ === 0 && { outcome: "refused" };
  const states = await statesOf({ new: { pay: "new" } }, { limit: { recorded: 5, largest: 5, huge: 99 }, facts });
  expect(tries).toBeGreaterThan(0);
  expect(states.filter(({ after }) => after.at(-1)?.endsWith("its limit"))).toEqual([]);
});

test("the search goes on after a step that books nothing", async () => {
  const states = await statesOf(chain(2), { facts: (_, { path }) => path.length === 0 && { outcome: "runs" } });
  expect(states.map(({ after }) => after.length)).toEqual([0, 1, 2]);
});

test("a search says when it has found too many states", async () => {
  const actions = Array.from({ length: 40 }, (_, at) => `s${at}`);
  const { states, bound, depth } = await searchOf(
    explorerOn({ new: Object.fromEntries(actions.map((one) => [one, one])) }, { actions }),
  );
  expect([states.length, bound, depth]).toEqual([40, "40 states", 0]);
});

test("a step that reopens an object fails even if the booking needs an earlier step again", async () => {
  const machine = { new: { ship: "sent" }, sent: { pay: "paid" }, paid: { cancel: "new" } };
  const facts: Options["facts"] = ({ name }) => name !== "pay" && { outcome: "runs", moves: [] };
  const first = { after: ["ship"], steps: { pay: "books" }, line: 1 } as const;
  for (const name of ["pay", "pay with a fresh version"]) {
    const { lost } = await checkSaved(
      explorerOn(machine, { facts, saved: [first, refusing(["ship", "pay"], "cancel", name)] }),
    );
    expect(
      lost
        .filter(({ isAsked }) => !isAsked)
        .map(({ transition }) => transition.to.path.map(({ step }) => step.name).join(" ")),
    ).toEqual(["ship pay cancel ship pay"]);
  }
});

test("a line that is not checked names the actions whose routes it keeps open", async () => {
  const saved = [refusing(["ship"], "cancel", "pay"), refusing(["pay"], "ship", "pay by another customer")];
  const { unchecked } = await checkSaved(explorerOn(chain(1), { saved }));
  expect(unchecked.map(({ actions }) => actions.map(({ name }) => name))).toEqual([["cancel", "pay"], ["pay"]]);
});

test("a step reverses another only with an opposite amount, or with its amount at another route of a provider", () => {
  const step = (site: string, amount: number, isCall = false) =>
    ({ moves: [{ site, amount, isCall }] }) as unknown as Transition;
  const undoes = (later: Transition): boolean => reverses(later, step("a", 5, true));
  expect([step("a", -1), step("b", 5, true)].map(undoes)).toEqual([true, true]);
  expect([step("a", 5, true), step("a", 0), step("b", -5), step("b", 5), step("b", 4, true)].filter(undoes)).toEqual(
    [],
  );
});

test("a limit of 12 that only the code knows gets a line", async () => {
  const facts: Options["facts"] = (_, { path }) => path.length >= 12 && { outcome: "refused" };
  const states = await statesOf({ new: { pay: "new" } }, { limit: { recorded: 5, largest: 5, huge: 99 }, facts });
  expect(states.at(-1)?.after).toEqual(["pay up to its limit"]);
});
