import { expect, test } from "vitest";
import { countPairs, tryPairs } from "../../../journeys/trials/columns/races/pair-trials.ts";
import { UnsteadyRival } from "../../../journeys/trials/experiments/rivals/probe.ts";
import type { Part } from "../../../journeys/trials/journey-route.ts";
import { type Script, script } from "./scripted-service.ts";
import { CHARGE, edit, hook } from "./shop.ts";
import { extentOf, openOf, racesOf, type StandIn, standIn } from "./stand-in-route.ts";

const [A, B] = [script("A", edit("a")), script("B", edit("a"))];
const many = (length: number) => Array.from({ length }, (_, at) => script(`R${at}`, edit("a")));
const resultsOf = ({ run }: StandIn) =>
  (run.facts.pairs ?? []).map(({ id, result, reason }) => [id, result, reason ?? []].flat().join(": ")).sort();

async function partsOf(route: StandIn, routes = route.routes, isQuick = true) {
  const all: Part[] = [];
  await tryPairs(route, { ...extentOf(isQuick), share: async (parts) => void all.push(...parts) }, routes);
  return all;
}

test.for<[string, Script[], string[]]>([
  [
    "each rival gets its race",
    [A, B, script("C", edit("a"))],
    [
      "A waits for B",
      "B waits for A",
      "A waits for C",
      "C waits for A",
      "A with A: apart",
      "A with B: raced",
      "A with C: raced",
    ],
  ],
  [
    "a rival that the target file leaves out stays open",
    [A, { ...B, answer: "untested" }],
    ["A with A: apart", "A with B: open: the target file leaves that route out"],
  ],
  ["a route that is left out settles no race", [{ ...A, answer: "untested" }, B], ["open: any race"]],
  [
    "a request that nobody can sign leaves the race with its own kind open",
    [{ ...A, isSigned: true }],
    ["A with A: apart", "open: a race with a second one of its kind"],
  ],
  [
    "a single look needs no race",
    [A, script("B", "select a, insert b, commit b")],
    ["A with A: apart", "A with B: one-look"],
  ],
  [
    "the webhook of a call comes early instead of racing",
    [CHARGE, hook()],
    ["early: charge waits for hook", "charge with charge: apart"],
  ],
  [
    "a further request of its kind does not replace the result of its own copy",
    [
      { ...A, user: 1 },
      { ...A, user: 1, body: { to: "x" } },
    ],
    [
      "A waits for A #2",
      "A #2 waits for A",
      "A with A: unbuilt: the test has one customer, and no sign-up to repeat. Add a sign-up or a second user",
    ],
  ],
])("%s", async ([, scripts, lines]) => {
  const route = standIn(scripts);
  await tryPairs(route, extentOf(true), route.routes);
  expect([...racesOf(route), ...resultsOf(route), ...openOf(route)]).toEqual(lines);
});

test("a rival that differs from its recording stays open", async () => {
  const route = standIn([A, B]);
  Object.assign(route.routes[1]?.run.facts ?? {}, { notTested: "it differs" });
  expect([(await partsOf(route)).map(({ id }) => id), resultsOf(route)]).toEqual([
    ["A"],
    ["A with A: open", "A with B: open: that request differs from its recording"],
  ]);
});

test("a webhook stays open only if the route that causes it is no part of the run", async () => {
  const [within, alone] = [standIn([CHARGE, hook()], 1), standIn([CHARGE, hook()], 1)];
  await partsOf(within);
  await partsOf(alone, [alone]);
  expect([within, alone].map(resultsOf)).toEqual([
    ["hook with hook: open"],
    ["charge with hook: open: that route causes this webhook, and is no part of the run", "hook with hook: open"],
  ]);
});

test.for<[string, (earlier: StandIn, later: StandIn) => unknown, string[]]>([
  ["leaves a pair to the earlier route", () => {}, ["B"]],
  [
    "plays the pair if the service has memory",
    (_, { target }) => Object.assign(target, { hasMemory: true }),
    ["B", "A"],
  ],
  [
    "plays the pair if the earlier one writes only records",
    ({ run }) => Object.assign(run, { writesOnlyRecords: true }),
    ["B", "A"],
  ],
  ["plays the pair if the earlier one is costly", ({ plays }) => Object.assign(plays, { isCostly: true }), ["B", "A"]],
  [
    "plays the pair if the earlier one sees no conflict",
    ({ run }) => Object.assign(run, { records: ["a"] }),
    ["B", "A"],
  ],
  [
    "plays the pair if the earlier one is no part of the run",
    (_, later) => Object.assign(later, { routes: [later] }),
    ["B", "A"],
  ],
])("the later route %s", async ([, change, ids]) => {
  const route = standIn([A, B], 1);
  change(route.routes[0] as StandIn, route);
  expect((await partsOf(route)).map(({ id }) => id)).toEqual(ids);
  expect(resultsOf(route)).toEqual(["A with B: open", "B with B: open"]);
});

test("the 25th rival of a quick run stays open, and then plays the pair itself", async () => {
  const route = standIn([A, ...many(24)]);
  expect([countPairs(route), (await partsOf(route, route.routes, false)).length, openOf(route)]).toEqual([25, 25, []]);
  expect([(await partsOf(route)).length, openOf(route)]).toEqual([24, ["open: a race with R23"]]);
  const playsIt = async (at: number) =>
    (await partsOf(route.routes[at] as StandIn)).some(({ id }) => id === "A") ||
    openOf(route.routes[at] as StandIn).includes("open: a race with A");
  expect([await playsIt(23), await playsIt(24)]).toEqual([false, true]);
});

test.for([
  [B, true],
  [script("B", `${edit("a")}, job, select a`), false],
  [script("B", edit("b")), false],
] as const)("a helper plays a pair only if it sees as many conflicts (%#)", async ([other, plays]) => {
  const [[, part], helper] = [await partsOf(standIn([A, B])), standIn([A, other])];
  expect([await part?.help(helper), helper.played.length > 0]).toEqual([plays, plays]);
});

test.for<[string, string[]]>([
  ["customers", ["raced"]],
  ["objects", ["raced"]],
  ["nothing", ["unbuilt", "open: another order of events"]],
])("an unsteady rival is tried with each kind of alias, and stays open if none helps (%s)", async ([level, lines]) => {
  const route = standIn([A, B, hook({}, "select a")]);
  const { plays, baselines } = route;
  const { of } = baselines;
  baselines.of = (sent, start) => {
    if (sent.length > 1 && plays.restoring.aliases !== level)
      throw new UnsteadyRival("B", { anchor: "A", rival: "B", start: {} });
    return of(sent, start);
  };
  await tryPairs(route, extentOf(true), route.routes);
  expect([route.run.facts.pairs?.find(({ id }) => id === "A with B")?.result, ...openOf(route)]).toEqual(lines);
  expect(plays.restoring).toEqual({});
});

test("polls wait during all races of a pair with a job, and not afterwards", async () => {
  const route = standIn([script("A", `${edit("a")}, job, select a`), B]);
  const [{ baselines }, seen] = [route, new Set()];
  route.run.try = async () => seen.add(baselines.delaysPolls) && null;
  await tryPairs(route, extentOf(true), route.routes);
  expect([[...seen], baselines.delaysPolls]).toEqual([[true], false]);
});
