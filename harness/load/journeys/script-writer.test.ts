import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { requestFor, takeValues } from "../../http/actions/action.ts";
import { exactRequest } from "../../http/actions/request/exact-request.ts";
import type { Headers, HttpRequest, Responded } from "../../model/target/operation.ts";
import { scriptOf } from "./script-writer.ts";

type Test = (run: number) => readonly { request: HttpRequest; response: Responded }[];

function post(path: string, body: object | string, answer: object | string = {}, headers: Headers = {}, given = {}) {
  const [sent = "", text = ""] = [body, answer].map((one) => (typeof one === "string" ? one : JSON.stringify(one)));
  const type = typeof body === "string" ? "application/x-www-form-urlencoded" : "application/json";
  const request = exactRequest("POST", path, Object.entries({ "content-type": type, ...headers }), Buffer.from(sent));
  return { request, response: { kind: "responded", status: 200, headers: given, body: { text, bytes: 0 } } } as const;
}

/** Builds a script from runs 1 and 2. The returned function plays it as one user, with the responses of run 3. */
function usersOf(journey: Test, secrets: readonly string[] = []): () => readonly (HttpRequest | null)[] {
  const all = journey(2).map((one, at) => ({
    ...one,
    other: journey(1)[at] ?? one,
    key: one.request.headers["idempotency-key"],
    atMs: Date.now(),
    wasStored: (text: string) => text.includes("staff@"),
  }));
  const script = scriptOf(all, secrets);
  return () => {
    const values = new Map();
    return script.map((step, at) => {
      const [request, response] = [requestFor(step, values), journey(3)[at]?.response];
      if (response) takeValues(step, response, values);
      return request;
    });
  };
}

test("an id follows from its response into a path, a number, and a text, and an equal amount stays", () => {
  const [, pay] = usersOf((run) => [
    post("/orders", {}, { id: run, share: `/s/token${run}abcdef` }),
    post(`/orders/${run}/pay/token${run}abcdef`, { orderId: run, amount: 2, note: `for order-${run}` }),
  ])();
  expect(pay).toMatchObject({
    path: "/orders/3/pay/token3abcdef",
    body: '{"orderId":3,"amount":2,"note":"for order-3"}',
  });
});

test("an id that both recordings share is linked by its name", () => {
  const user = usersOf((run) => [
    post("/orders", {}, { id: run === 3 ? 9 : 1 }),
    post("/orders/1/pay", { quantity: 1 }),
  ]);
  expect(user()[1]).toMatchObject({ path: "/orders/9/pay", body: '{"quantity":1}' });
});

test("each user gets its own address and key, uses them again, and shares the seeded account", () => {
  const user = usersOf((run) => [
    post("/signup", { email: `ann-f${run}@example.com` }, {}, { "idempotency-key": "k1" }),
    post("/login", { email: `ann-f${run}@example.com` }),
    post("/login", { email: "staff@example.com" }),
  ]);
  const all = Array.from({ length: 500 }, user);
  expect(new Set(all.flatMap(([one]) => [one?.body, one?.headers["idempotency-key"]])).size).toBe(1_000);
  const [signup, login, staff] = user();
  expect(signup?.body).toMatch(/"ann-\w+@example.com"/);
  expect([login?.body, staff?.body]).toEqual([signup?.body, '{"email":"staff@example.com"}']);
});

test("a cookie and the hidden field of a form come from the user's own page", () => {
  const [, form] = usersOf((run) => [
    post(
      "/form",
      "",
      `<input type="hidden" name="csrf" value="a+b/${run}cdefgh">`,
      {},
      { "set-cookie": `sid=s${run}x; Path=/` },
    ),
    post("/buy", `csrf=a%2Bb%2F${run}cdefgh&item=a+mug`, "", { cookie: `lang=en; sid=s${run}x` }),
  ])();
  expect(form).toMatchObject({ headers: { cookie: "lang=en; sid=s3x" }, body: "csrf=a%2Bb%2F3cdefgh&item=a%20mug" });
});

test("a new event is signed with the one text that gives the recorded signature", () => {
  const signed = (body = "", at = "1700000000") =>
    `t=${at},v1=${createHmac("sha256", "right").update(`${at}.${body}`).digest("hex")}`;
  const journey: Test = (run) => [
    post("/hook", { id: `evt_a${run}` }, {}, { "stripe-signature": signed(`{"id":"evt_a${run}"}`) }),
  ];
  const isValid = ([event]: readonly (HttpRequest | null)[]): boolean => {
    const header = event?.headers["stripe-signature"];
    return header === signed(event?.body, header?.slice(2, 12));
  };
  expect(isValid(usersOf(journey, ["wrong", "right"])())).toBe(true);
  expect(isValid(usersOf(journey, ["wrong"])())).toBe(false);
});
