import { expect, test } from "vitest";
import { explore, noteStates, stepsToSearch } from "../../../journeys/trials/experiments/states/explore.ts";
import type { Phase } from "../../../journeys/trials/journey-route.ts";
import type { RouteGroup } from "../../../model/run/route-group.ts";
import { objectsIn } from "../../../report/reported-objects.ts";
import { candidatesInStates } from "../states/order-routes.ts";

const machine = { new: { pay: "paid" }, paid: { ship: "sent" }, sent: { cancel: "gone" } };

test("a report shows the states of an interrupted search, and only a whole search reaches the snapshot", async () => {
  let depthMax = 1;
  const phase: Phase = async (route, _, routes) => {
    const { facts } = route.run;
    const shown = () =>
      objectsIn([{ facts } as RouteGroup]).objects?.map(({ states, bound }) => [states.length, bound]);
    await expect(explore(route, routes)).rejects.toThrow("interrupted");
    expect([shown(), facts.objects]).toEqual([[[2, "the end of the run"]], undefined]);
    depthMax = Infinity;
    noteStates(route, await explore(route, routes));
    expect([shown(), facts.unfinishedObjects]).toEqual([[[4, undefined]], undefined]);
  };
  await candidatesInStates(phase, {
    machine,
    steps: (_, { path }) => {
      if (path.length > depthMax) throw new Error("interrupted");
      return false;
    },
  });
});

test("the price of a search covers the route's step in each state", async () => {
  const phase: Phase = async (route, _, routes) => {
    const steps = (await explore(route, routes)).flatMap(({ own }) => own);
    expect(stepsToSearch(route)).toBeGreaterThan(steps.length);
  };
  await candidatesInStates(phase, { machine });
});
