import { expect, test } from "vitest";
import { bodyTextOf } from "../../../http/actions/request/exact-request.ts";
import { distinctSiblingsOf, secondOperationsOf } from "../../../journeys/trials/experiments/requests/siblings.ts";
import { type Call, KEY, routeIn } from "./route.ts";

/** Builds a request that invites a name, and that is refused if the name is already invited. */
const invite = (refusal = 409): Call => ({
  path: "/invite",
  token: "token-of-ann",
  body: { name: "carol" },
  sql: "select guests, insert guests, commit guests",
  handle: (store, { name }) =>
    store.rows("guests").some((row) => row["name"] === name)
      ? refusal
      : [store.add("teams.size", 1), store.insert("guests", { name })],
  recorded: { nearUsers: [[["authorization", "Bearer token-of-bob"]]] },
});
const routeOf = (call: Partial<Call>, runsAgain = false) =>
  routeIn({ seed: { teams: [{ size: 1 }] }, calls: [{ ...invite(), ...call }], runsAgain }).route;
const always: Partial<Call> = { handle: (store, { name }) => store.insert("guests", { name }) };
const withRoles: Partial<Call> = {
  body: { role: "admin", plan: "basic", name: "carol" },
  handle: (store, { id: _, ...cells }) =>
    /admin.*basic/.test(JSON.stringify(cells)) ? store.insert("guests", cells) : 422,
};
const USER = "as the user of its test #1";
const ids = { name: "carol", payment_id: "pay_8f3a91c27b64", order_id: "ord_5d1e07b9a3c2" };

test.for<[string, Partial<Call>, string[]]>([
  ["a new key that runs again is the only second operation", { ...always, key: KEY }, ["with a new key"]],
  [
    "a new key that is not enough also comes from another user",
    { key: KEY },
    ["with a new key", `${USER} with a new key`],
  ],
  [
    "an event also gets new ids, but no other user",
    { key: KEY, body: ids, recorded: { ...invite().recorded, onceBy: "event" } },
    ["with a new key", "with new ids"],
  ],
  ["a request without a key gets a new name and another user", {}, ["with a new name", USER]],
  ["unseen statements may check a name", { sql: "" }, ["with a new name", USER]],
  ["each field is renewed alone if the service refuses all together", withRoles, ["with a new name", USER]],
  ["an insert without a check gets only another user", { sql: "insert guests" }, [USER]],
  [
    "a signature without a signer allows no second operation",
    { key: KEY, recorded: { ...invite().recorded, isSigned: true } },
    [],
  ],
])("%s", async ([, call, names]) => {
  const all = await secondOperationsOf(routeOf(call));
  expect(all.map(({ name }) => name.replace("POST /invite ", ""))).toEqual(names);
});

test("the second operation with new ids keeps none of the old ones, nor the key", async () => {
  const [, renewed] = await secondOperationsOf(routeOf({ key: KEY, body: ids }));
  const text = `${renewed && bodyTextOf(renewed.request)} ${renewed?.request.headers["idempotency-key"]}`;
  expect([KEY, ...Object.values(ids)].filter((value) => text.includes(value))).toEqual(["carol"]);
});

test.for<[string, Partial<Call>, string[], boolean?]>([
  ["keeps its name if a new key is enough", { ...always, key: KEY }, ["carol", "carol"]],
  ["keeps its name if each repeat runs again", always, ["carol", "carol"], true],
  ["gets new names if the old one is refused", { key: KEY }, ["car01", "car02"]],
  ["gets new names if the old one has no effect", { ...invite(200), key: KEY }, ["car01", "car02"]],
  [
    "renews a random id that begins with a digit",
    { body: { name: "3f2b8c1e-5a4d-4e6f-9b7a-0c1d2e3f4a5b" } },
    ["3f2b8c01", "3f2b8c02"],
  ],
])("a series %s", async ([, call, names, runsAgain]) => {
  const route = routeOf(call, runsAgain);
  const nth = await distinctSiblingsOf(route, route.request);
  expect([1, 2].map((number) => nth && JSON.parse(bodyTextOf(nth(number).request)).name.slice(0, 8))).toEqual(names);
});
