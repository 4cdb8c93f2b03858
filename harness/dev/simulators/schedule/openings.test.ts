import { expect, test } from "vitest";
import { tryPairs } from "../../../journeys/trials/columns/races/pair-trials.ts";
import { playPhase } from "../faults/stand-in-route.ts";
import { script } from "../races/scripted-service.ts";
import { edit } from "../races/shop.ts";
import { extentOf, racesOf, standIn } from "../races/stand-in-route.ts";

const opening = () => ({ opening: { pairsByColumn: new Map() } });

test.for([
  [true, []],
  [false, ["AA @select u", "AA @select b", "AA @select c"]],
] as const)(
  "the first duplicate comes after the last check, and all before it if that is wrong (right: %s)",
  async ([isRight, inOrder]) => {
    const probes: unknown[] = [];
    const run = { tryUnlessWrong: async (plan: unknown) => probes.push(plan) > 0 && isRight };
    const steps = "select u, select a, select b, select c, insert a, insert b, select a, commit a";
    const { lines } = await playPhase("held duplicates", { steps, run, ...opening() });
    expect(probes).toMatchObject([{ steps: [{ at: { kind: "read", place: "c" } }] }]);
    expect(lines).toEqual(inOrder);
  },
);

test("the first errors of a long request follow its commits and calls, also without an opening", async () => {
  const steps = "select u, insert a, commit a, select b, select c, call d, select e, insert f, commit f";
  const first = [
    "write-refused @select b",
    "call-failed @call d",
    "reply-lost @call d",
    "write-refused @select e",
    "reply-lost @commit f",
  ];
  expect((await playPhase("errors", { steps, ...opening() })).lines).toEqual(first);
  expect((await playPhase("errors", { steps })).lines.slice(0, 6)).toEqual([...first, "write-refused @select u"]);
});

test("a contested column gets one first race, whichever routes change it", async () => {
  const route = await standIn(["A", "B", "C"].map((name) => script(name, edit("a"))));
  const extent = { ...extentOf(true), ...opening() };
  for (const one of route.routes) await tryPairs(one, extent, route.routes);
  expect(route.routes.flatMap(racesOf)).toEqual(["A waits for B", "B waits for A"]);
});
