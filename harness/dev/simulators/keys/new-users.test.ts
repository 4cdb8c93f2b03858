import { expect, test } from "vitest";
import { tryOtherUsers } from "../../../journeys/trials/columns/user/other-users.ts";
import { type Call, idOf } from "./shop.ts";
import { type Case, candidatesOf, PAY } from "./shop-route.ts";
import { byKey, first, ofUser, only, open, reuse, seen, withRetry } from "./user-cases.ts";

const SETUP = " (after a setup)";
const signUp = { path: "/signup", body: { email: "ann@example.com" } };
const SIGN_UP = { test: [signUp, { ...PAY, token: first }] };
const GUEST = { test: [{ path: "/signup" }, { ...PAY, token: first }] };
const CART = { test: [signUp, seen(first), { ...PAY, token: first, body: { cart: idOf("carts", 1) } }] };
const ownCart =
  (status: number) =>
  ({ body, user, has }: Call) =>
    has("carts", { id: body["cart"], user }) ? body : status;

test.for<Case>([
  ["a sign-up makes a second user", SIGN_UP, withRetry("sessions2", SETUP)],
  ["a new user who gets a replay needs no retry", { ...SIGN_UP, identify: byKey }, [reuse("sessions2", SETUP)]],
  ["a new guest with another effect is a second user", { ...GUEST, pay: ofUser }, withRetry("sessions2", SETUP)],
  ["a new guest with an equal effect earns no tick", GUEST, [open("has one user")]],
  [
    "a new user sends their own payload and the recorded one",
    { ...CART, pay: ownCart(404) },
    [...withRetry("sessions2 cart=carts2", SETUP), reuse("sessions2", SETUP)],
  ],
  [
    "a new user who is forbidden earns no tick without a trial",
    { ...SIGN_UP, pay: only(idOf("users", 1), 403) },
    [open("refused for each other user")],
  ],
  [
    "forbidden users settle the cell after a trial",
    { test: [...SIGN_UP.test, seen("bob")], pay: only(idOf("users", 1), 403) },
    [reuse("bob"), "user one-permitted-user"],
  ],
  [
    "a new user who is refused after the first one earns no tick",
    { ...SIGN_UP, pay: ({ has }) => (has("payments") ? 409 : {}) },
    [open("does not run after")],
  ],
  [
    "a new user who is ignored after the first one earns no tick",
    { ...SIGN_UP, pay: ({ has }) => (has("payments") ? 200 : {}) },
    [open("does not run after")],
  ],
])("%s", async ([, setting, lines]) => {
  // A sign-up gives no second credential of the first user.
  const noRetry = expect.stringMatching(/^retry open: no second credential/);
  expect(await candidatesOf(tryOtherUsers, setting)).toEqual([...lines, noRetry]);
});
