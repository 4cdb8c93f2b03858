import { expect, test } from "vitest";
import type { RouteOrigin } from "../../../model/target/service-routes.ts";
import { type Knowledge, type Listed, listOfSource, unlistedAmong, unreachedIn } from "./unreached.ts";

const list = (from: RouteOrigin, ...paths: string[]): Listed => ({
  from,
  routes: paths.map((path) => ({ route: `POST ${path}` })),
});
const sent = (status: number, ...paths: string[]) => paths.map((path) => ({ line: `POST ${path}`, status }));
const NOTHING: Knowledge = { sent: [], marked: [], expected: [], saved: [] };

function added(listed: Listed, known: Partial<Knowledge>, basis = listed): readonly string[] {
  return unreachedIn(listed, basis, { ...NOTHING, ...known }).flatMap(({ route, isNew }) => (isNew ? route : []));
}

test("a request reaches only the route that fits it best", () => {
  const routes = list("router", "/orders", "/orders/bulk", "/orders/:id", "/orders/*", "/admin/orders", "/tags/:id?");
  expect(added(routes, { sent: sent(200, "/orders/?a=/b", "/orders/bulk", "/tags") })).toEqual([
    "POST /orders/:id",
    "POST /orders/*",
    "POST /admin/orders",
  ]);
  expect(added(routes, { sent: sent(200, "/orders/7") })).toContain("POST /orders/*");
});

test("a request may have a prefix that its route lacks, unless its response says that the path is wrong", () => {
  expect(added(list("router", "/pay", "/:code"), { sent: sent(200, "/en/pay", "/a/b") })).toEqual(["POST /:code"]);
  expect(added(list("router", "/pay"), { sent: sent(404, "/en/pay") })).toEqual(["POST /pay"]);
  expect(added(list("router", "/pay/:id"), { sent: sent(404, "/pay/7") })).toEqual([]);
});

test("a route that is mounted twice needs only one request, or one line in the snapshot", () => {
  const routes: Listed = { from: "router", routes: [{ route: "POST /v2/pay", aliases: ["POST /v1/pay"] }] };
  expect([added(routes, { sent: sent(200, "/v1/pay") }), added(routes, { saved: ["POST /v1/pay"] })]).toEqual([[], []]);
});

test.each([
  ["/tips:add", "/tips:add", "/tips:refund"],
  ["/tips:add", "/tips\\:add", "/tips\\:refund"],
  ["/tips/17:add", "/tips/:id:add", "/tips/:id:refund"],
  ["/tips/17:add", "/tips/:id::add", "/tips/:id::refund"],
  ["/tips/17", "/tips/:id", "/tips/:id:refund"],
  ["/v2/tips", "/v:number/tips", "/v:number/refunds"],
])("a request to %s reaches %s, and not %s", (path, own, other) => {
  const known = { sent: sent(200, path), saved: [`POST ${own}`] };
  expect(unreachedIn(list("router", own, other), list("router", own, other), { ...NOTHING, ...known })).toEqual([
    { route: `POST ${other}`, isNew: true },
  ]);
});

test("any request reaches a route of all methods", () => {
  const routes: Listed = { from: "router", routes: [{ route: "POST /cancel", isAnyMethod: true }] };
  expect(added(routes, { sent: [{ line: "GET /cancel", status: 302 }] })).toEqual([]);
});

test.each<[string, Partial<Knowledge>]>([
  ["the snapshot has it under another name of its parameter", { saved: ["POST /api/orders/{order}/pay/"] }],
  ["the snapshot has it without its prefix", { saved: ["POST /orders/:id/pay"] }],
  ["the owner has marked it", { marked: ["POST /orders/{id}/pay"] }],
  ["an operation sends it", { sent: [{ line: "POST /api/orders/${order.id}/pay" }] }],
  ["the run already misses it in the test", { expected: ["POST /api/orders/:id/pay"] }],
])("a route is not new if %s", (_, known) => {
  const routes = list("router", "/api/orders/:orderId/pay", "/api/orders/:orderId/refund");
  expect(added(routes, known)).toEqual(["POST /api/orders/:orderId/refund"]);
});

test("a line of the snapshot does not cover a new route that only ends as it does", () => {
  expect(added(list("router", "/admin/refunds", "/refunds"), { saved: ["POST /refunds"] })).toEqual([
    "POST /admin/refunds",
  ]);
});

test("after a change of origin, only a route that the snapshot's origin finds too is new", () => {
  const router = list("router", "/api/old", "/api/hidden", "/api/new");
  const known = { saved: ["POST /old"] };
  expect(added(router, known, list("source", "/old", "/new", "/of-a-mock"))).toEqual(["POST /api/new"]);
  expect(unreachedIn(router, undefined, NOTHING).map(({ isNew }) => isNew)).toEqual([false, false, false]);
});

test("an accepted request without a route shows that the list is incomplete", () => {
  const requests = [...sent(201, "/pay", "/auth/login"), ...sent(404, "/none"), { line: "GET /", status: 200 }];
  expect(unlistedAmong(requests, list("router", "/pay"))).toEqual(sent(201, "/auth/login"));
});

test("the search of the source leaves out a separate UI, and says so", () => {
  const at = (program: string | undefined, path: string) => ({
    route: `POST ${path}`,
    code: { file: "", line: 1 },
    program,
  });
  const all = [at("api/", "/pay"), at("api/", "/login"), at("ui/", "/login"), at("ui/", "/add"), at(undefined, "/x")];
  const { routes, uncounted } = listOfSource(all, sent(200, "/pay", "/login"));
  expect(routes.map(({ route }) => route)).toEqual(["POST /pay", "POST /login", "POST /x"]);
  expect(uncounted).toEqual([expect.stringContaining("ui/")]);
});

test("only a route that the changes add to the snapshot is newly listed", () => {
  const routes = list("router", "/gifts/:id", "/tips");
  const known = { ...NOTHING, saved: ["POST /gifts/:gift", "POST /tips"], newlyListed: ["POST /gifts/:gift"] };
  expect(unreachedIn(routes, routes, known).map((one) => one.isNewlyListed)).toEqual([true, undefined]);
});
