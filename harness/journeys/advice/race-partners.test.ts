import { expect, test } from "vitest";
import type { PairResult } from "../../model/run/rivals.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import { withPartners } from "./race-partners.ts";

const [PAY, SHIP, PAGE] = ["POST /pay", "POST /ship", "GET /cart"];

function groupOf(route: string, pairs: readonly Omit<PairResult, "id">[], rival = route) {
  const requests = { [route]: { route }, rival: { route: rival, isPage: rival === PAGE } };
  return {
    name: route,
    facts: {
      route,
      mayRace: true,
      requests,
      pairs: pairs.map((one) => ({ ...one, id: String([route, one.route].sort()) })),
    },
    trials: [{ sent: [route, "rival"], end: { situation: "races" } }],
  } as unknown as RouteGroup;
}

const cellOf = (own: RouteGroup, ...others: RouteGroup[]) =>
  withPartners(
    { situation: "races", state: "pass", trials: [], candidates: [{ id: "a race", state: "passed" }] },
    own,
    [own, ...others],
  );
const waiting = groupOf(SHIP, [{ route: PAY, result: "open" }]);

test.for(["raced", "apart", "commutes"] as const)(
  "a pair that the other route has found %s keeps the tick",
  (result) => {
    expect(cellOf(waiting, groupOf(PAY, [{ route: SHIP, result }])).state).toBe("pass");
  },
);

test("a pair that neither route has finished takes the tick away", () => {
  expect(cellOf(waiting, groupOf(PAY, [{ route: SHIP, result: "open" }]))).toMatchObject({
    state: "limit",
    reason: "not raced with POST /pay: the run did not finish that pair",
  });
});

test("both routes name the step that failed in their setup", () => {
  const first = groupOf(PAY, [{ route: SHIP, result: "unbuilt", reason: "POST /cart was refused with 409" }]);
  expect([cellOf(first, waiting), cellOf(waiting, first)]).toMatchObject([
    { state: "limit", reason: "not raced with POST /ship: POST /cart was refused with 409" },
    { state: "limit", reason: "not raced with POST /pay: POST /cart was refused with 409" },
  ]);
});

test("a race with a page view earns no tick", () => {
  expect(cellOf(groupOf(PAY, [], PAGE)).state).toBe("limit");
});

test("a finished pair does not close another one, even with the same route", () => {
  const own = groupOf(SHIP, []);
  const pairs = [
    { id: "a", route: PAY, result: "raced" },
    { id: "b", route: PAY, result: "open" },
  ] as const;
  expect(cellOf({ ...own, facts: { ...own.facts, pairs } }).state).toBe("limit");
});

test("a pair stays open if one of the other route's setups has failed", () => {
  const other = groupOf(PAY, [
    { route: SHIP, result: "apart" },
    { route: SHIP, result: "unbuilt" },
  ]);
  expect(cellOf(waiting, other).state).toBe("limit");
});

test.for([
  [SHIP, "apart", "impossible"],
  [SHIP, "one-look", "limit"],
  [PAY, "apart", "limit"],
] as const)("without a race, a pair with %s that is %s gives the mark %s", ([route, result, state]) => {
  const trials = [{ sent: [PAY, PAY], end: { situation: "at-once" } }];
  const own = { ...groupOf(PAY, [{ route, result }]), trials } as unknown as RouteGroup;
  const cell = withPartners({ situation: "races", state: "impossible", trials: [] }, own, [own, groupOf(SHIP, [])]);
  expect(cell.state).toBe(state);
});

test("a second request of its own kind that was not built takes the tick away", () => {
  expect(cellOf(groupOf(PAY, [{ route: PAY, result: "unbuilt" }])).state).toBe("limit");
});
