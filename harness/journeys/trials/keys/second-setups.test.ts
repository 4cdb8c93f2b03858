import { expect, test } from "vitest";
import { sketchedRequests } from "../../../dev/testing/recording-sketch.ts";
import { idsInPath, ruleOfParent } from "../columns/payload/object-plans.ts";
import { ruleOfRefusedId } from "../columns/payload/second-object.ts";
import { repeatsSignIn, ruleOfRefusals } from "../columns/user/second-user.ts";
import { Recording } from "../experiments/rivals/recording.ts";
import { objectSetups, userSetups } from "./second-setups.ts";

const [token, user, order] = ["fake-token-0123456789", "user-12345678", "order-12345678"];
const email = "ann@example.com";
const all = sketchedRequests([
  { path: "/signup", body: { email }, reply: { token, user }, writes: { users: { id: user, email, token } } },
  { path: "/terms", token, writes: { consents: { id: "c" } } },
  { path: "/cart", token, writes: { items: { id: "mug" } } },
  { path: "/orders", token, reply: { order }, reads: ["items"], writes: { orders: { id: order }, items: null } },
  { path: `/users/${user}/orders/${order}`, token, key: "first", writes: { orders: { id: order, state: "paid" } } },
  { path: `/users/${user}/items/sku1`, token, key: "second" },
]);
const [recording, [signUp, terms, , , pay, wish]] = [new Recording(all), all];

test("a second order gets ever more of its history, before the request and then after it", () => {
  const lists = [["POST /orders"], ["POST /cart", "POST /orders"], ["POST /terms", "POST /cart", "POST /orders"]];
  expect(objectSetups(recording, pay, order).map((one) => one.prerequisites)).toEqual([
    ...lists,
    ...lists.map((list) => [pay.name, ...list]),
  ]);
  expect(objectSetups(recording, wish, "sku1")).toEqual([]);
});

test("a second user signs up, names the same order first, and then makes an own one", () => {
  const setups = userSetups(recording, pay);
  expect(setups.every(({ isNewCustomer }) => isNewCustomer)).toBe(true);
  expect(setups[0]?.prerequisites).toEqual(["POST /signup"]);
  expect(setups.map((one) => String(one.prerequisites))).toContain("POST /signup,POST /cart,POST /orders");
});

test("a seeded user has a second one only if the test has it, and that one may send its own request", () => {
  const [ann, bob] = sketchedRequests([
    { path: "/pay", token: "ann", key: "first" },
    { path: "/pay", token: "bob", key: "second" },
  ]);
  expect(userSetups(new Recording([ann]), ann)).toEqual([]);
  expect(userSetups(new Recording([ann, bob]), ann)).toMatchObject([{ customerOf: bob.name }, { action: bob.name }]);
});

test("each id of a path is a candidate, unless the path has the key", () => {
  expect(idsInPath(pay).map((one) => one.set("7").path)).toEqual([
    `/users/${user}/orders/7`,
    `/users/7/orders/${order}`,
  ]);
  expect(idsInPath({ ...pay, key: order })).toEqual([]);
});

test("parent-of-object holds only before the id of a row that the test has made", () => {
  const rules = [pay, wish].flatMap((one) => idsInPath(one).map((id) => ruleOfParent(recording, one, id)?.id));
  expect(rules).toEqual([undefined, "parent-of-object", undefined, undefined]);
});

test("id-of-user holds for an id from the sign-up, and not for an order", () => {
  expect([user, order].map((id) => ruleOfRefusedId(recording, pay, id)?.id)).toEqual(["id-of-user", undefined]);
});

test.for([
  [[403, 404], [], true],
  [[403], ["POST /cart"], true],
  [[404], ["POST /cart"], false],
  [[403, 402], [], false],
  [[], [], false],
] as const)(
  "one-permitted-user with the statuses %j and the failed steps %j is %s",
  ([statuses, prerequisites, holds]) => {
    const setup = { anchor: "", action: "", prerequisites };
    const failed = statuses.map((status) => ({
      setup,
      sent: [],
      rival: { ...pay, response: { ...pay.response, status } },
    }));
    expect(ruleOfRefusals(failed) !== undefined).toBe(holds);
  },
);

test("the same sign-in gives no new user, unless it is that of a guest", () => {
  const other = sketchedRequests([{ path: "/signup", body: { email: "bob@example.com" } }]);
  expect([repeatsSignIn([signUp], [signUp]), repeatsSignIn([signUp], other), repeatsSignIn([terms], [terms])]).toEqual([
    true,
    false,
    false,
  ]);
});
