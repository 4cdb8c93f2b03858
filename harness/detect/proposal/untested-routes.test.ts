import { expect, test } from "vitest";
import { untestedNotes } from "./untested-routes.ts";

const routesAt = (...paths: readonly string[]) => paths.map((path) => ({ path, otherPaths: [] }));

test("one note names the routes that the file lacks, whatever prefix and ids the tested request has", () => {
  const routes = routesAt("/wallets", "/wallets/{id}/deposits", "/{id}", "/login", "/refunds", "/refunds");
  expect(untestedNotes(routes, ["POST /api/wallets/7/deposits"])).toEqual([
    "not tested: the code also seems to have POST /wallets, POST /{id}, POST /refunds. To test one, give init this file and its curl line",
  ]);
  expect(untestedNotes(routesAt("/orders/"), ["POST /orders"])).toEqual([]);
  expect(untestedNotes(routesAt(..."abcdefgh"), [])[0]).toContain("POST f, and 2 more.");
});
