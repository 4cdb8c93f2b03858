import { expect, test } from "vitest";
import { noteUniqueRow } from "../../../journeys/trials/columns/retry/unique-rows.ts";
import { sampledRequests } from "../../../journeys/trials/experiments/states/object-kinds.ts";
import type { KeyedRoute } from "../../../journeys/trials/keys/key-play.ts";
import { otherRoute } from "../../../journeys/trials/keys/scope-scenarios.ts";
import { sketchedRequests } from "../../testing/recording-sketch.ts";
import { standInRoute } from "../faults/stand-in-route.ts";
import { gapsOf, shopRoute } from "./shop-route.ts";

test("alike-requests spares no debit after many credits of its route", () => {
  const balances = [...Array.from({ length: 15 }, (_, at) => 1_000 * (at + 1)), 500];
  const all = sketchedRequests(
    balances.map((balance) => ({ path: "/adjust", writes: { wallets: { id: "1", balance: String(balance) } } })),
  ).slice(1);
  const { route } = shopRoute({});
  Object.assign(route.run.judge, { bookingsIn: () => [{ place: "wallets", column: "balance" }] });
  expect(sampledRequests(Object.assign(route, { all, request: all[0] }))).toEqual([...all.slice(0, 12), all.at(-1)]);
});

test("a repeated row is first shown to its own user, and further readers stay open", async () => {
  const all = sketchedRequests([
    { path: "/notes", token: "ann", writes: { notes: { id: "1" } } },
    ...["bob", "cy", "ann"].map((token) => ({ path: "/read", token, reads: ["notes"] })),
  ]);
  const [request] = all;
  const of = (sent: readonly string[]) => {
    const status = sent.join() === "POST /notes,POST /read #3" ? 500 : 200;
    return {
      trial: { end: { changes: sent.flatMap(() => structuredClone(request.changes)), responses: [{ status }] } },
    };
  };
  const { route } = shopRoute({ request, facts: { repeat: { effect: "runs-again" } }, baselines: { of } });
  Object.assign(route.run.judge, { questionedChange() {} });
  await noteUniqueRow({ ...route, all, request });
  expect(route.run.facts.uniqueRow?.because).toBe("POST /read then gets 500");
  expect(gapsOf(route)).toEqual([
    "retry open: this run tries at most 2 requests of each route that reads a repeated row",
  ]);
});

test.for([
  [60, []],
  [61, ["payload open: this run tries at most 60 requests of other routes with a key"]],
] as const)("of %i refused requests of another route, only the untried ones stay open", async ([length, gaps]) => {
  const { route } = standInRoute({ plays: { send() {} } });
  const all = sketchedRequests(Array.from({ length }, () => ({ path: "/b", key: "k", token: "ann" })));
  await otherRoute.play({ ...route, all } as unknown as KeyedRoute, route.service.target.contract);
  expect(gapsOf(route)).toEqual(gaps);
});
