import { expect, test } from "vitest";
import { requestFor, takeValues } from "./action.ts";
import { actionsOf, type Exchange, originOf } from "./recorded-actions.ts";
import { exactRequest } from "./request/exact-request.ts";

const TOKEN = "4f1c9a7be20d4c55a1b3";
const ORDER = { table: "orders", createdIn: 0, isChanged: true };

const responseOf = (text: string, headers = {}) =>
  ({ kind: "responded", status: 200, headers, body: { text, bytes: text.length } }) as const;

function exchange(
  path: string,
  body: string,
  headers: Record<string, string> = {},
  more: Partial<Exchange> = {},
): Exchange {
  return {
    request: exactRequest("POST", path, Object.entries(headers), Buffer.from(body)),
    response: responseOf("{}"),
    route: `POST ${path.replace(/\d+/, ":id")}`,
    key: headers["idempotency-key"],
    storesAs: () => undefined,
    rowsWithId: () => [],
    ...more,
  };
}

/** The second request, after the first one has got another response. */
function secondAfter(all: readonly Exchange[], response: Exchange["response"]) {
  const [[first, second], values] = [actionsOf(all), new Map()];
  if (first) takeValues(first, response, values);
  return second && requestFor(second, values);
}

test.for([
  ["body", (token: string) => responseOf(JSON.stringify({ token }))],
  ["header", (token: string) => responseOf("{}", { "shop-token": token })],
  ["cookie", (token: string) => responseOf("{}", { "set-cookie": `sid=${token}; Path=/` })],
  ["form", (token: string) => responseOf(`<input type="hidden" name="csrf" value="${token}">`)],
] as const)("a token comes from the %s of an earlier response", ([, issue]) => {
  const headers = { authorization: `Bearer ${TOKEN}`, cookie: `lang=en; sid=${TOKEN}` };
  const all = [exchange("/login", "{}", {}, { response: issue(TOKEN) }), exchange("/pay", "{}", headers)];
  expect(secondAfter(all, issue("new-token-1"))?.headers).toMatchObject({
    authorization: "Bearer new-token-1",
    cookie: "lang=en; sid=new-token-1",
  });
});

test("a small id follows its row, and equal counts and seeded ids stay", () => {
  const rows = [ORDER, { table: "products", createdIn: undefined, isChanged: false }];
  const all = [
    exchange("/orders", "{}", {}, { response: responseOf('{"id":1}') }),
    exchange("/orders/1/lines", '{"productId":1,"quantity":1,"floor":1}', {}, { rowsWithId: () => rows }),
  ];
  expect(secondAfter(all, responseOf('{"id":8}'))).toMatchObject({
    path: "/orders/8/lines",
    body: '{"productId":1,"quantity":1,"floor":1}',
  });
});

const PART = { table: "parts", createdIn: undefined, isChanged: true };

test.for<[string, string, Partial<Exchange>, number]>([
  ["only one table can issue it", "credit", { rowsWithId: () => [{ ...ORDER, isCertain: true }] }, 8],
  ["a play has confirmed its row", "part", { links: new Map([["part", "orders"]]) }, 8],
  ["a play has confirmed a seeded row", "order", { links: new Map([["order", "parts"]]) }, 1],
  ["a play has shown that it names no row", "order", { links: new Map([["order", null]]) }, 1],
])("the name of a number does not count if %s", ([, name, evidence, sent]) => {
  const all = [
    exchange("/a", "{}", {}, { response: responseOf('{"x":1}') }),
    exchange("/b", `{"${name}":1}`, {}, { rowsWithId: () => [ORDER, PART], ...evidence }),
  ];
  expect(secondAfter(all, responseOf('{"x":8}'))?.body).toBe(`{"${name}":${sent}}`);
});

test("the stores tell the values that a client makes from its constants", () => {
  const storesAs = (text: string) => (({ ann: "unique", hello: "plain" }) as const)[text];
  const [signUp, logIn] = actionsOf([
    exchange("/signup", '{"login":"ann","motto":"hello","plan":"free"}', { "idempotency-key": "k-1" }, { storesAs }),
    exchange("/login", '{"login":"ann","plan":"free"}'),
  ]);
  expect(signUp?.uses.map(({ variable }) => "kind" in variable && variable.kind)).toEqual([
    "key",
    "name",
    "text",
    "constant",
  ]);
  expect(logIn?.uses.map(originOf)).toEqual([0, undefined]);
});
