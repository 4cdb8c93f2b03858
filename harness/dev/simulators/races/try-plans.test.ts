import { expect, test } from "vitest";
import type { PlannedTrial } from "../../../journeys/plans/planned-trial.ts";
import { holdTrial, sequenceTrial } from "../../../journeys/plans/route-plans.ts";
import { listed, tryHolds } from "../../../journeys/trials/columns/try-plans.ts";
import { sketchedHandler } from "../../testing/handler-sketch.ts";
import { script } from "./scripted-service.ts";
import { extentOf, openOf, standIn } from "./stand-in-route.ts";

test.for<[string, { isQuick?: boolean; wasBlocked?: boolean; rivalCommits?: string[]; isAfter?: true }, number[]]>([
  ["spares the pauses up to the commit, and none after it", {}, [2, 3, 4]],
  ["ends at a read of what the rival has committed", { rivalCommits: ["x", "b"] }, [2]],
  ["spares nothing if the paused step uses what the rival has committed", { rivalCommits: ["a"] }, []],
  ["spares nothing in a full run", { isQuick: false }, []],
  ["spares nothing if the rival has ended", { wasBlocked: false }, []],
  ["spares no pause right after a step", { isAfter: true }, []],
])("rival-still-blocked %s", async ([, { isQuick = true, wasBlocked = true, rivalCommits = [], isAfter }, spared]) => {
  const held = sketchedHandler("lock a, update a, select b, update c, commit c, select d, update d, commit d");
  const [{ run }, tried] = [standIn([script("A", "select a")]), [] as PlannedTrial[]];
  Object.assign(run, {
    try: (plan: PlannedTrial) => {
      const nth = tried.push(plan);
      return nth === 1 || plan.settledBy
        ? null
        : { play: { trial: { plan }, wasBlocked: wasBlocked && nth === 2, rivalCommits } };
    },
  });
  await tryHolds(
    run,
    held.points.map((one) => holdTrial(["A", "B"], one, isAfter && { isAfter })),
    held,
    extentOf(isQuick),
  );
  expect([tried.length, tried.flatMap(({ settledBy }, at) => (settledBy ? at : []))]).toEqual([8, spared]);
});

test("each plan is announced before it is played, and those beyond the bound stay open", () => {
  const route = standIn([script("A", "select a")]);
  const plans = Array.from({ length: 401 }, (_, at) => sequenceTrial("order", [`R${at}`]));
  expect([
    listed(route.run, plans).length,
    route.run.gaps.filter(({ kind }) => kind === "listed").length,
    openOf(route),
  ]).toEqual([400, 401, ["open: R400"]]);
});
