import { expect, test } from "vitest";
import { SuiteLinks } from "./suite-links.ts";

const responseOf = (body: object, headers = {}) => ({ status: 200, headers, body: JSON.stringify(body) });

function post(path: string, body: string, response = responseOf({}), headers: Record<string, string> = {}) {
  return { method: "POST", path, headers: Object.entries(headers), body: btoa(body), status: 200, response };
}

test("an id comes from the latest response that had it, and an equal quantity stays", () => {
  const create = post("/carts", "{}", responseOf({ id: 1 }));
  const links = new SuiteLinks([create, create, post("/carts/1/lines", '{"cart_id":1,"quantity":1}')]);
  expect(links.sourcesOf(2)).toEqual([1]);
  const { path, body } = links.linked(2, new Map([[1, responseOf({ id: 7 })]]));
  expect([path, atob(body)]).toEqual(["/carts/7/lines", '{"cart_id":7,"quantity":1}']);
});

test("a login needs the sign-up with its email address, and gives a cookie to later requests", () => {
  const form = { "content-type": "application/x-www-form-urlencoded" };
  const session = (id: string) => responseOf({}, { "set-cookie": `sid=${id}; Path=/` });
  const signUp = post("/signup", '{"email":"ann@example.com"}');
  const login = post("/login", "username=ann%40example.com", session("old-12345678"), form);
  const links = new SuiteLinks([
    signUp,
    login,
    signUp,
    login,
    post("/pay", "", undefined, { cookie: "a=b; sid=old-12345678" }),
  ]);
  expect([2, 3, 4].map((index) => links.sourcesOf(index))).toEqual([[], [2], [3]]);
  expect(links.linked(4, new Map([[3, session("new-87654321")]])).headers).toEqual([
    ["cookie", "a=b; sid=new-87654321"],
  ]);
});

test("a token that the test made itself gets the id of the real user", () => {
  const tokenOf = (sub: string) => `Bearer eyJhbGc.${Buffer.from(JSON.stringify({ sub })).toString("base64url")}.x`;
  const links = new SuiteLinks([
    post("/users", "{}", responseOf({ id: 1 })),
    post("/posts", "{}", undefined, { authorization: tokenOf("1") }),
  ]);
  expect(links.linked(1, new Map([[0, responseOf({ id: 4 })]])).headers).toEqual([["authorization", tokenOf("4")]]);
});
