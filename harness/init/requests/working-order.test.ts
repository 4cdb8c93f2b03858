import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { playJourney } from "../../journeys/recordings/player/play-journey.ts";
import { StepSender } from "../../journeys/recordings/player/step-sender.ts";
import { documentPlan } from "../openapi/document.ts";
import { inWorkingOrder } from "./working-order.ts";

type Body = Record<string, string & number>;
type Handler = (body: Body, id: string, headers: Record<string, unknown>) => readonly [number, object?];

const [TEXT, NUMBER] = [{ type: "string" }, { type: "integer" }];
const post = (properties: object = {}, more = {}) => {
  const schema = { type: "object", properties, required: Object.keys(properties) };
  return { post: { requestBody: { content: { "application/json": { schema } } }, ...more } };
};
const KEYED = { parameters: [{ name: "X-Idempotency-Key", in: "header" }] };
const OPEN = { security: [] };

/** The operations are in an order that does not work. */
const DOCUMENT = {
  security: [{ bearer: [] }],
  components: { securitySchemes: { bearer: { type: "http", scheme: "bearer" } } },
  paths: {
    "/orders/{id}/refund": post(),
    "/orders/{id}/cancel": post(),
    "/orders/{id}/ship": post(),
    "/orders/{id}/pay": post(),
    "/orders/{id}/approve": post(),
    "/invoices/{id}/send": post(),
    "/transfers": post({ from: TEXT, to: TEXT, amount: NUMBER }, KEYED),
    "/orders": post({ accountId: TEXT, sku: TEXT }),
    "/accounts/{account}/deposits": post({ amount: NUMBER }),
    "/accounts": post({ name: TEXT }),
    "/products": { get: {} },
    "/login": post({ username: TEXT, password: TEXT }, OPEN),
    "/register": post({ email: TEXT, password: TEXT }, OPEN),
    "/admin/reset": post(),
  },
};

/** Starts a service with no data. Its ids and tokens differ at each start. */
async function shop(): Promise<URL> {
  const [token, sku] = [crypto.randomUUID(), crypto.randomUUID()];
  const [users, balances, orders] = [new Set<string>(), new Map<string, number>(), new Map<string, string>()];
  const created = <Value>(all: Map<string, Value>, value: Value, id: string = crypto.randomUUID()) =>
    all.has(id) ? ([409] as const) : ([201, { data: { id }, count: all.set(id, value).size }] as const);
  const move =
    (from: string, to: string): Handler =>
    (_, id) => [orders.get(id) === from && orders.set(id, to) ? 200 : 409];
  const add = (id = "", amount = 0) => balances.set(id, (balances.get(id) ?? 0) + amount);
  const routes: Record<string, Handler> = {
    "/register": ({ email, password }) => [users.add(`${email} ${password}`) && 201],
    "/login": ({ username, password }) => (users.has(`${username} ${password}`) ? [200, { token }] : [401]),
    "/products": () => [200, [{ sku }]],
    "/accounts": ({ name }) => created(balances, 0, `${name}-${sku}`),
    "/accounts/deposits": ({ amount }, id) => [balances.has(id) && add(id, amount) ? 200 : 404],
    "/transfers": ({ from = "", to = "", amount = 0 }, _, headers) => {
      if (!headers["x-idempotency-key"] || from === to || !balances.has(to)) return [422];
      return [(balances.get(from) ?? 0) >= amount && add(from, -amount) ? 201 : 402];
    },
    "/orders": (body) =>
      body["sku"] === sku && balances.has(body["accountId"] ?? "") ? created(orders, "new") : [404],
    "/orders/pay": move("new", "paid"),
    "/orders/ship": move("paid", "shipped"),
    "/orders/refund": move("paid", "refunded"),
    "/orders/cancel": move("new", "cancelled"),
    "/orders/approve": () => [403, { error: "admins only" }],
  };
  const server = createServer(async (request, response) => {
    const [, first, id = "", action] = request.url?.split("/") ?? [];
    const isKnown = request.headers.authorization === `Bearer ${token}` || first === "register" || first === "login";
    const handler = routes[action ? `/${first}/${action}` : `/${first}`];
    const body = JSON.parse((await text(request)) || "{}");
    const [status, answer = {}] = isKnown ? (handler?.(body, decodeURIComponent(id), request.headers) ?? [404]) : [401];
    response.writeHead(status).end(JSON.stringify(answer));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return new URL(`http://127.0.0.1:${(server.address() as AddressInfo).port}`);
}

async function ordered(requests: { method: string; path: string }[] = []) {
  const choices = { requests, body: null, headers: {}, key: null, urls: undefined };
  const plan = documentPlan({ root: DOCUMENT, unread: [] }, choices);
  const { steps, misses } = await inWorkingOrder(plan, new StepSender(await shop(), {}), new AbortController().signal);
  const routes = steps.map(({ request }) => request.path.replace(/\$\{\w+\}/, "{id}"));
  return { plan, steps, routes, misses: Object.fromEntries([...misses].map(([{ line }, { why }]) => [line, why])) };
}

test("the requests of a document get an order, ids, a user, and funds that work on a fresh service", async () => {
  const { steps, routes } = await ordered();
  for (const route of [
    "/transfers",
    "/orders",
    ...["pay", "ship", "refund", "cancel"].map((one) => `/orders/{id}/${one}`),
  ])
    expect(routes).toContain(route);
  await playJourney(steps, await shop());
});

test("each request that is not in the journey has a reason, and leaves no spare object there", async () => {
  const { plan, misses, routes } = await ordered();
  expect(misses).toEqual({
    "POST /orders/{id}/approve": expect.stringContaining("403 admins only"),
    "POST /invoices/{id}/send": "no response has a value for {id}",
  });
  expect(plan.leftOut).toEqual([{ line: "POST /admin/reset", why: expect.stringContaining("destructive") }]);
  // One order is shipped, one refunded, and one cancelled.
  expect(routes.filter((route) => route === "/orders")).toHaveLength(3);
});

test("a named request brings only the requests that it needs", async () => {
  const { routes } = await ordered([{ method: "POST", path: "/transfers" }]);
  expect(routes).toEqual(["/register", "/login", "/accounts", "/accounts/{id}/deposits", "/accounts", "/transfers"]);
});
