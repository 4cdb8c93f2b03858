import { expect, test } from "vitest";
import { takenFrom } from "../../../http/actions/offers.ts";
import { pageOffers } from "../../../http/actions/page-offers.ts";
import { recorded } from "../recorded.ts";
import { clientsOf } from "./clients.ts";
import { problemOf } from "./play-journey.ts";

const page = (body: string) => ({ status: 200, headers: { "content-type": "text/html" }, body });

test.each([
  ['<a href="/orders/aaaa1111">…<a href="/orders/new"><a href="/orders/@/pay">', "bbbb2222", "cccc3333"],
  ['<a href="/users/7"><form action="/orders/@/pay">', "7", "12"],
  ['<script>start({ nonce: "@" })</script>', "abc1+def/ghi=", "zzzzzzzz"],
])("a value of the page %s is found again in a fresh one", (html, value, fresh) => {
  const offers = pageOffers(page(html.replace("@", value)), [{ kind: "path", name: "orders", value }]);
  expect(offers.map(({ source }) => takenFrom(page(html.replace("@", fresh)), source))).toEqual([fresh]);
});

test("two browsers keep their own cookies", () => {
  const get = (cookie: string, set = "") =>
    recorded({
      method: "GET",
      url: "/",
      headers: [["cookie", cookie]],
      body: "",
      reply: { status: 200, headers: { "set-cookie": set }, body: "" },
    });
  expect(clientsOf([get("", "sid=a"), get("", "sid=b"), get("sid=a", "sid=c"), get("sid=b"), get("sid=c")])).toEqual([
    1, 2, 1, 2, 1,
  ]);
});

test("a form that redirects to another page than in the recording was refused", () => {
  const step = { request: { method: "POST", path: "/orders" }, status: 303, redirect: "/orders/{id}" } as const;
  const after = (location: string) => problemOf(step, { status: 303, headers: { location }, body: "" });
  expect(after("http://127.0.0.1:1/orders/17?new=1")).toBeNull();
  expect(after("/orders/new")).toBe("it redirects to /orders/new, expected /orders/{id}");
});
