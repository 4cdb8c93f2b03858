import { expect, test } from "vitest";
import { type RouteSketch, reportOfRoutes } from "../../dev/testing/route-sketch.ts";
import { row } from "../../dev/testing/trial-sketch.ts";
import { raceWith, type TrialIdentity } from "../../model/run/trial-identity.ts";
import { comparedWith, knownFileOf } from "../known.ts";
import { updatedKnown } from "../updated-known.ts";

const [FORMER, TODAY, OTHER] = ["POST /api/:id", "POST /api/payments", "POST /ship"];
const DUPLICATE = { family: "duplicate-race", name: "a race with its duplicate" } as const;

function failing(route: string, identity?: TrialIdentity, table = "orders"): RouteSketch {
  const changes = { once: [row(table)], actual: [row(table), row(table)] };
  return { route, changes, end: identity ? { identity } : {}, trial: { kind: "interleaving" } };
}

const renamed = (table?: string): RouteSketch => ({ ...failing(TODAY, DUPLICATE, table), alias: FORMER });
const byPlace = () => knownFileOf([reportOfRoutes([failing(FORMER)])]);
const resultOf = (routes: readonly RouteSketch[], file = byPlace()) =>
  comparedWith(reportOfRoutes(routes), [file]).result;

test("an entry under a former name covers its place on the renamed route, and nothing else", () => {
  expect(resultOf([renamed()])).toBe("pass");
  expect(resultOf([renamed("mails")])).toBe("fail");
  expect(resultOf([renamed(), failing(OTHER, raceWith(TODAY))])).toBe("fail");
  expect(resultOf([renamed()], knownFileOf([reportOfRoutes([failing(FORMER, DUPLICATE)])]))).toBe("fail");
});

test("an entry is not fixed while a renamed route still has its failure", () => {
  const healthy = { ...failing(FORMER, DUPLICATE), changes: { once: [row("orders")], actual: [row("orders")] } };
  expect(comparedWith(reportOfRoutes([healthy]), [byPlace()]).fixed).toHaveLength(1);
  expect(comparedWith(reportOfRoutes([healthy, renamed()]), [byPlace()]).fixed).toEqual([]);
});

test("saving keeps an entry under a former name, because it may cover a route that the run left out", () => {
  const { failures } = updatedKnown(byPlace(), [reportOfRoutes([renamed()])]).file;
  expect(failures.map(({ operation }) => operation)).toEqual([FORMER, TODAY]);
});
