import { expect, test } from "vitest";
import { askAboutUserHeaders } from "../../../journeys/trials/columns/user/user-headers.ts";
import { type Call, idOf } from "./shop.ts";
import { type Case, candidatesOf, PAY } from "./shop-route.ts";

const headersOf = (desk: string) => ({ "x-colour": "red", "x-desk": desk });
const desks = (own: string, ...others: string[]) => ({
  test: [{ ...PAY, headers: headersOf(own) }, ...others.map((one) => ({ path: "/carts", headers: headersOf(one) }))],
  pay: ({ headers }: Call) => ({ desk: headers["x-desk"]?.toLowerCase() }),
  review: { level: "failure" },
});
const ASKED = ["user undecided: answer the question about the header x-desk"];
const [LONG, OTHER] = [idOf("carts", 1), idOf("desks", 2)];
const ONCE = desks(LONG, OTHER);

test.for<Case>([
  ["a header that changes the effect, but shares keys, raises a question", desks("a", "b"), ASKED],
  ["a second value follows one with an equal effect", desks("a", "A", "b"), ASKED],
  ["a header without an effect names no user", desks("a", "A"), []],
  ["a header with keys of its own needs no question", { ...desks("a", "b"), review: {} }, []],
  ["an answered header is not asked about", { ...desks("a", "b"), journey: { userHeaders: { "X-Desk": false } } }, []],
  [
    "the answer about another header does not count",
    { ...desks("a", "b"), journey: { userHeaders: { "x-colour": false } } },
    ASKED,
  ],
  ["long values that never recur name no user", ONCE, []],
  ["a long value that recurs may name a user", desks(LONG, OTHER, OTHER), ASKED],
  ["an address may name a user", desks("annabelle@example.com", OTHER), ASKED],
  ["an issued value may name a user", { ...ONCE, test: [{ path: "/carts" }, ...ONCE.test] }, ASKED],
  [
    "a stored value may name a user",
    { ...ONCE, test: [{ path: "/signup", body: { desk: LONG } }, ...ONCE.test] },
    ASKED,
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(askAboutUserHeaders, setting)).toEqual(lines));
