import { expect, test } from "vitest";
import { tryOtherUsers } from "../../../journeys/trials/columns/user/other-users.ts";
import type { Call } from "./shop.ts";
import { type Case, candidatesOf, KEY, PAY, shopRoute } from "./shop-route.ts";
import { byKey, first, ofUser, only, open, reuse, second, seen, withRetry, withTokens } from "./user-cases.ts";

const login = (email: string) => ({ path: "/login", body: { email } });
const LATER = { test: [{ ...PAY, token: "ann" }, login("bob"), seen(first)] };
const LATER_REUSE = "variation user=sessions1 (after #3) → 0|1";
const LOGIN = { test: [login("ann"), { ...PAY, token: first }] };

test.for<Case>([
  [
    "each other user sends the key, and retries",
    { ...withTokens("bob", "cy"), pay: ofUser },
    [...withRetry("bob"), ...withRetry("cy")],
  ],
  ["a user who gets a replay needs no retry", { ...withTokens("bob"), pay: ofUser, identify: byKey }, [reuse("bob")]],
  [
    "a call adds a baseline with a new key",
    { ...withTokens("bob"), pay: ofUser, callsBank: true },
    [`${reuse("bob")}|2`, withRetry("bob")[1]],
  ],
  ["a test with one user earns no tick", withTokens(), [open("has one user")]],
  [
    "a refused user gets a trial, but earns no tick",
    { ...withTokens("bob"), pay: only("ann", 409) },
    [reuse("bob"), open()],
  ],
  [
    "one user who runs is enough",
    { ...withTokens("bob", "cy"), pay: (call) => (call.user === "cy" ? 409 : ofUser(call)) },
    [...withRetry("bob"), reuse("cy")],
  ],
  ["a user who gets 401 earns no tick", { ...withTokens("bob"), pay: only("ann", 401) }, [open("401")]],
  ["credentials with an equal effect count if they run under the key", withTokens("bob"), [reuse("bob")]],
  [
    "credentials with an equal effect and a replay earn no tick",
    { ...withTokens("bob"), identify: byKey },
    [open("the same user")],
  ],
  [
    "a named user with an equal effect and a replay gets a trial",
    {
      test: [login("ann"), login("bob"), { ...PAY, token: first }, seen(second)],
      identify: byKey,
      hasFailedRepeat: true,
    },
    [reuse("sessions2")],
  ],
  [
    "a second credential of the stored owner retries",
    { ...withTokens("ann2"), pay: ofUser },
    ["repeat A, user=ann2 → 1", open("has one user")],
  ],
  [
    "another user's effect reveals a second credential",
    { ...withTokens("bob", "ann2"), pay: ({ user }) => ({ by: user }) },
    [...withRetry("bob"), "repeat A, user=ann2 → 1"],
  ],
  [
    "an owner that the path may name reveals no second credential",
    { test: [{ ...PAY, path: "/bills/7", token: "ann" }, seen("bob")], pay: () => ({ user_id: "ann" }) },
    [reuse("bob")],
  ],
  [
    "an owner that a field may name reveals no second credential",
    { test: [{ ...PAY, body: { bill_id: 7, tip: 1 }, token: "ann" }, seen("bob")], pay: () => ({ user_id: "ann" }) },
    [reuse("bob")],
  ],
  ["a user who signs in later sends the key then", { ...LATER, pay: ofUser }, [LATER_REUSE]],
  ["a later user who is refused anyway earns no tick", { ...LATER, pay: only("ann", 409) }, [LATER_REUSE, open()]],
  ["a later session with an equal effect earns no tick", LATER, [open()]],
  ["state in memory allows no later user", { ...LATER, pay: ofUser, plays: { losesMemory: true } }, [open()]],
  [
    "a retry follows a second sign-in, which is no second user",
    LOGIN,
    ["repeat user=sessions2 (after a second sign-in) → 0", open("has one user")],
  ],
  [
    "state in memory leaves the second sign-in open",
    { ...LOGIN, plays: { losesMemory: true } },
    [open(), expect.stringMatching(/^retry open: no second sign-in/)],
  ],
  [
    "shared keys earn no tick, and a second credential still retries",
    { ...withTokens("ann2"), pay: ofUser, contract: { scope: { caller: ["shared"] } } },
    ["repeat A, user=ann2 → 1", open("share their keys")],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryOtherUsers, setting)).toEqual(lines));

test.for([
  [
    "for the first user's key",
    (call: Call) => call.key === KEY && call.has("payments"),
    [expect.stringContaining("gets 409")],
  ],
  ["whatever the key", (call: Call) => call.has("payments"), undefined],
] as const)("the note when a second user is refused %s", async ([, isRefused, remarks]) => {
  const { route } = shopRoute({ ...withTokens("bob"), pay: (call) => (isRefused(call) ? 409 : ofUser(call)) });
  await tryOtherUsers(route);
  expect(route.run.facts.remarks).toEqual(remarks);
});
