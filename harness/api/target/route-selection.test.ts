import { expect, test } from "vitest";
import { namesRoute } from "../../model/run/route-choice.ts";
import { withoutJourneys } from "./part-scenarios.ts";
import { partsWithRoutes, routeTexts } from "./route-selection.ts";
import { partsOfObject } from "./target-parts.ts";

const base = {
  name: "shop",
  start: { command: "true", env: { PORT: "${port}", DATABASE_URL: "${postgres}" }, ready: "GET /" },
};
const post = (path: string) => ({ request: { method: "POST", path, body: { reference: "${operation}" } } });
const operations = { order: post("/orders"), refund: post("/refunds") };
const journeys = { smoke: { command: "true" } };

test.each([
  ["POST /orders", "POST /orders/:id/ship", false],
  ["/orders", "POST /orders/:id/ship", false],
  ["/ship", "POST /orders/:id/ship", true],
  ["orders", "POST /orders/:id/ship", true],
  [" post  /orders/{orderId}/ship/", "POST /orders/:id/ship", true],
  ["POST /orders/17/ship", "POST /orders/${order}/ship?now=1", true],
  ["PUT /orders", "POST /orders", false],
  ["POST /graphql", "POST /graphql pay", true],
  ["POST /graphql pay", "POST /graphql payout", false],
])("--route %j and the route %j: %j", (text, route, isNamed) => {
  expect(namesRoute(text, route)).toBe(isNamed);
});

test("--route keeps the operations that it names, and lists the routes if it names none", () => {
  const parts = partsOfObject({ ...base, operations });
  expect(Object.keys(partsWithRoutes(parts, ["/refunds"])[0].target.file.operations)).toEqual(["refund"]);
  expect(() => partsWithRoutes(parts, ["/refunds", "/ship"])).toThrow(
    '"/ship". Expected one of: POST /orders, POST /refunds',
  );
  expect(() => routeTexts(" ")).toThrow("empty");
});

test("journeys beside operations are a part, which gets the routes that no operation has", () => {
  const parts = partsOfObject({ ...base, operations, journeys });
  expect(parts.map(({ folder }) => folder)).toEqual([undefined, "journeys"]);
  expect(partsWithRoutes(parts, ["/ship"])).toEqual([parts[1]]);
});

test("`explore` says what to run on a journey", () => {
  expect(() => withoutJourneys(partsOfObject({ ...base, journeys }))).toThrow(/`idemproof run`.*`idemproof fuzz`/);
});
