import { expect, test } from "vitest";
import { unseenRoutes, untestedNotes, untestedRoutes } from "./untested-routes.ts";

const routesAt = (...paths: readonly string[]) => paths.map((path) => ({ path, otherPaths: [] }));

test("one note names the routes that the file lacks, whatever prefix and ids the tested request has", () => {
  const routes = routesAt("/wallets", "/wallets/{id}/deposits", "/{id}", "/login", "/refunds", "/refunds");
  expect(untestedNotes(unseenRoutes(routes, ["POST /api/wallets/7/deposits"]))).toEqual([
    "not tested: the code also seems to have POST /wallets, POST /{id}, POST /refunds. To test one, give init this file and its curl line",
  ]);
  expect(untestedNotes(unseenRoutes(routesAt("/orders/"), ["POST /orders"]))).toEqual([]);
  expect(untestedNotes(unseenRoutes(routesAt(..."abcdefgh"), []))[0]).toContain("POST f, and 2 more.");
});

test("`untested` gets the routes that were left out, and keeps those of the user that are still not tested", () => {
  const own = { untested: ["POST /refunds", "POST /payouts"] };
  const leftOut = ["POST /hooks/${env:HOOK}", "POST /payouts", "POST /login", "node jobs/bill.js"];
  expect(untestedRoutes({ own }, leftOut, ["POST /refunds"])).toEqual(["POST /payouts", "POST /hooks/{env:HOOK}"]);
});
