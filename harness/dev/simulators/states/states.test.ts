import fc from "fast-check";
import { expect, test } from "vitest";
import { isAsRecorded } from "../../../journeys/trials/columns/races/state-races.ts";
import type { Resource } from "../../../journeys/trials/experiments/limits/resources.ts";
import type { State, Transition } from "../../../journeys/trials/experiments/states/explorer.ts";
import type { ObjectAction } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import { orderedPairsIn, workOf } from "../../../journeys/trials/experiments/states/ordered-pairs.ts";
import { checkSaved } from "../../../journeys/trials/experiments/states/saved-guards.ts";
import { searchOf } from "../../../journeys/trials/experiments/states/search.ts";
import type { Step } from "../../../journeys/trials/experiments/states/steps.ts";
import { tableOf } from "../../../model/run/table-state.ts";
import type { StepOutcome } from "../../../model/target/saved-state.ts";
import { ACTIONS, chain, explorerOn, linesOf, type Machine, refusing, stateOf } from "./machine.ts";

const STATES = ["new", "paid", "sent", "gone"];
const edges = fc.dictionary(fc.constantFrom(...ACTIONS), fc.constantFrom(...STATES));
const machines: fc.Arbitrary<Machine> = fc.record({ new: edges, paid: edges, sent: edges, gone: edges });
const ORDER: Machine = { new: { pay: "paid" }, paid: { cancel: "gone", ship: "sent" } };
const PAYS_AGAIN: Machine = { new: { pay: "paid" }, paid: { pay: "paid" } };

function reachableIn(machine: Machine): readonly string[] {
  const found = new Set(["new"]);
  for (const state of found) for (const next of Object.values(machine[state] ?? {})) found.add(next);
  return [...found];
}

async function lostIn(...input: Parameters<typeof explorerOn>): Promise<number> {
  const { lost, unchecked } = await checkSaved(explorerOn(...input));
  expect(unchecked).toEqual([]);
  return lost.filter(({ isAsked }) => !isAsked).length;
}

test("a service passes its own lines, and fails them after it loses any one guard", () =>
  fc.assert(
    fc.asyncProperty(machines, async (machine) => {
      const saved = await linesOf(machine);
      expect(await lostIn(machine, { saved })).toBe(0);
      for (const state of reachableIn(machine))
        for (const action of ACTIONS.filter((one) => !machine[state]?.[one])) {
          const broken = { ...machine, [state]: { ...machine[state], [action]: state } };
          expect(await lostIn(broken, { saved }), `${action} in ${state}`).toBeGreaterThan(0);
        }
    }),
  ));

test("each pair whose two orders end differently races in its state", () =>
  fc.assert(
    fc.asyncProperty(machines, async (machine) => {
      const pairs = orderedPairsIn(await searchOf(explorerOn(machine)));
      const raced = pairs.map(([one, other]) => `${stateOf(one.from)} ${one.step.name} ${other.step.name}`);
      expect(new Set(raced).size).toBe(raced.length);
      for (const state of reachableIn(machine)) {
        const ready = Object.entries(machine[state] ?? {}).sort();
        for (const [at, [one, afterOne]] of ready.entries())
          for (const [other, afterOther] of ready.slice(at)) {
            const [end, reversed] = [machine[afterOne]?.[other], machine[afterOther]?.[one]];
            if (!end || end !== reversed) expect(raced).toContain(`${state} ${one} ${other}`);
            if (afterOne === state && afterOther === state) expect(raced).not.toContain(`${state} ${one} ${other}`);
          }
      }
    }),
  ));

test("pair-as-recorded holds only if both steps do their recorded work, and those requests conflict", async () => {
  const pairs = orderedPairsIn(await searchOf(explorerOn(ORDER)));
  const pair = pairs.find(([one, other]) => one !== other) as [Transition, Transition];
  const [cancel, ship] = [workOf(pair[0]), workOf(pair[1])];
  const holds = (work: Record<string, string>, isConflict = true) =>
    isAsRecorded(pair, { workOf: ({ shape }) => work[shape] ?? "other work", conflict: () => isConflict });
  expect(holds({ cancel, ship })).toBe(true);
  expect([holds({ cancel }), holds({ ship }), holds({ cancel, ship }, false)]).toEqual([false, false, false]);
});

test("a search says when a bound has ended it", async () => {
  expect((await searchOf(explorerOn(chain(10)))).bound).toBeUndefined();
  expect((await searchOf(explorerOn(chain(11)))).bound).toBe("10 steps");
});

test("a line that cannot be replayed is listed with its cause", async () => {
  const saved = await linesOf(ORDER);
  const causesIn = async (machine: Machine, actions: readonly string[]) =>
    (await checkSaved(explorerOn(machine, { saved, actions }))).unchecked.map(
      ({ line, cause, kind }) => `${line.line} ${kind}: ${cause}`,
    );
  expect(await causesIn({ ...ORDER, paid: { cancel: "gone" } }, ACTIONS)).toEqual([
    "4 stricter: `ship` is now refused on the way",
  ]);
  expect(await causesIn(ORDER, ["cancel", "pay"])).toEqual(
    [1, 3, 4].map((line) => `${line} misfit: the test has no request for \`ship\``),
  );
});

test.for<[string, StepOutcome, StepOutcome, string]>([
  ["pay", "runs", "books", "fails"],
  ["ship", "runs", "books", "asks"],
  ["ship", "refused", "books", "fails"],
  ["ship", "refused", "runs", "asks"],
  ["ship", "ignored", "runs", "asks"],
  ["ship", "books", "runs", "asks"],
  ["ship", "books", "ignored", "asks"],
  ["ship", "books", "refused", "passes"],
  ["ship", "runs", "ignored", "passes"],
  ["ship", "refused", "ignored", "passes"],
  ["ship", "runs", "runs", "passes"],
  ["pay", "books", "books", "passes"],
  ["pay", "books", "runs", "passes"],
  ["pay", "books", "ignored", "passes"],
  ["ship with a huge amount", "books", "ignored", "passes"],
])("after a payment, `%s` was saved as %s, and is %s: it %s", async ([name, was, outcome, result]) => {
  const saved = [
    { after: [], steps: { pay: "books" as const } },
    { after: ["pay"], steps: { [name]: was } },
  ];
  const changes = outcome === "runs" ? [{ kind: "update", place: "orders", cells: {} } as const] : [];
  const facts = (_: Step, { path }: State) => path.length > 0 && { outcome, changes, moves: [] };
  const { lost, unbooked } = await checkSaved(explorerOn(ORDER, { saved, facts }));
  const levels = [...lost.map(({ isAsked }) => (isAsked ? "asks" : "fails")), ...unbooked.map(() => "asks")];
  expect(levels.join() || "passes").toBe(result);
});

test("a booking that a step never had asks, even if the step comes twice", async () => {
  const saved = [[], ["pay"]].map((after) => ({ after, steps: { pay: "runs" as const } }));
  expect((await checkSaved(explorerOn(PAYS_AGAIN, { saved }))).lost).toMatchObject([
    { isAsked: true },
    { isAsked: true },
  ]);
});

test.for([
  ["GET open", 0, ["stricter"]],
  ["cancel", 1, []],
] as const)("a refusal that `%s` has lifted is a guard only while that step exists", async ([first, count, kinds]) => {
  const saved = [refusing([], "pay"), { after: [first], steps: { pay: "runs" as const } }];
  const explorer = explorerOn({}, { saved, facts: () => ({ outcome: "runs" }) });
  const { lost, unchecked } = await checkSaved(explorer);
  expect([lost.length, unchecked.map(({ kind }) => kind)]).toEqual([count, kinds]);
});

test("an ignored step is a guard too", async () => {
  expect(await lostIn(PAYS_AGAIN, { saved: [{ after: ["pay"], steps: { pay: "ignored" }, line: 1 }] })).toBe(1);
});

test("a step that newly runs fails only if it lets a booking happen again", async () => {
  const saved = [refusing(["pay"], "cancel", "pay")];
  const facts = ({ name }: Step) => name === "cancel" && { outcome: "runs" as const, moves: [] };
  expect(await lostIn({ ...ORDER, paid: { cancel: "new" } }, { saved, facts })).toBe(1);
  expect(await lostIn(ORDER, { saved, facts })).toBe(0);
});

test("a step that books only with more room fails if its saved refusal had more room too", async () => {
  const facts = () => ({ raised: ["wallets.balance"] });
  const older = [refusing(["pay"], "pay")];
  const saved = [refusing([], "pay with too little wallets.balance"), ...older];
  expect(await lostIn(PAYS_AGAIN, { saved: older, facts })).toBe(0);
  expect(await lostIn(PAYS_AGAIN, { saved, facts })).toBe(1);
});

test("the saved refusal of a stale version is no guard", async () => {
  const facts = ({ isStale }: Step) => ({ hasVersion: true, ...(isStale && { outcome: "refused" as const }) });
  const saved = [refusing(["pay"], "pay")];
  expect(await lostIn(PAYS_AGAIN, { saved, facts })).toBe(0);
  expect(await lostIn(PAYS_AGAIN, { saved, facts: () => ({ hasVersion: true }) })).toBe(1);
  expect(await lostIn(PAYS_AGAIN, { saved: [refusing(["pay"], "pay with a fresh version")], facts })).toBe(1);
});

test("a huge amount that has shrunk below a fixed limit fails no line", async () => {
  const saved = [refusing([], "pay with a huge amount")];
  expect(await lostIn(ORDER, { saved, facts: ({ factor }) => !factor && { outcome: "books" } })).toBe(0);
  expect(await lostIn(ORDER, { saved, facts: () => ({ outcome: "books" }) })).toBe(1);
});

test("a saved limit may rise, but not vanish", async () => {
  const saved = [refusing(["pay up to its limit"], "pay")];
  const facts = (_: Step, { path }: State) => path.length >= 30 && { outcome: "refused" as const };
  expect(await lostIn(PAYS_AGAIN, { saved, facts })).toBe(0);
  expect(await lostIn(PAYS_AGAIN, { saved })).toBe(1);
});

test.for<[string, string[], string, boolean, string]>([
  ["passes if it shows a second sale", ["pay", "pay"], "orders", false, "0 lost, 0 open"],
  ["is undecided after a single sale", ["pay"], "orders", false, "0 lost, 1 open"],
  ["is undecided if the resource is in another row", ["pay"], "wallets", false, "0 lost, 1 open"],
  ["fails if the sale marks its object", ["pay"], "wallets", true, "1 lost, 0 open"],
])("with more stock, an older line of a sold-out object %s", async ([, after, place, isMarked, result]) => {
  const cellChanges = isMarked ? [{ place: "orders", row: "1", column: "paid", from: "0", to: "1" }] : [];
  const facts = (_: Step, { path }: State) =>
    path.some(({ step }) => step.headroom) ? { outcome: "refused" as const } : { cellChanges };
  const machine = { new: { pay: "new" }, 1: { pay: "1" } };
  const explorer = explorerOn(machine, { actions: ["pay"], saved: [refusing(after, "pay")], facts });
  const action = Object.assign(explorer.kind.actions[0] as ObjectAction, { object: { place: "orders" } });
  explorer.resources.set(action, { sure: [{ place } as Resource], possible: [] });
  const { lost, unchecked } = await checkSaved(explorer);
  expect(`${lost.length} lost, ${unchecked.length} open`).toBe(result);
});

test("the search tests each resource once with too little room", async () => {
  const explorer = explorerOn(PAYS_AGAIN, { actions: ["pay"] });
  explorer.resources.set(explorer.kind.actions[0] as ObjectAction, {
    sure: [{ site: "a.b" } as Resource],
    possible: [],
  });
  await searchOf(explorer);
  expect(explorer.transitions.filter(({ step }) => step.name === "pay with too little a.b")).toHaveLength(1);
});

test.for([
  ["id=10713", 0],
  ["id=10713&cents=5", 1],
] as const)("a saved huge amount that ?%s cannot carry leaves %i lines unchecked", async ([query, count]) => {
  const explorer = explorerOn(ORDER, { actions: ["pay"], saved: [refusing([], "pay with a huge amount")] });
  const states = [{ tables: new Map([["orders", tableOf([{ id: "10713" }], ["id"])]]) }];
  Object.assign(explorer.kind.actions[0]?.request ?? {}, {
    request: { method: "POST", path: `/pay?${query}`, headers: {}, body: "" },
    before: { states, spread: { floor: 10_000, usualFirsts: new Map([["orders", 1]]) } },
  });
  explorer.take = async () => undefined;
  expect((await checkSaved(explorer)).unchecked).toHaveLength(count);
});
