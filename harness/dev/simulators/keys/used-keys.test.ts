import { expect, test } from "vitest";
import { tryUsedKeys } from "../../../journeys/trials/columns/payload/other-payloads.ts";
import { type Call, idOf } from "./shop.ts";
import { type Case, candidatesOf, PAY } from "./shop-route.ts";

const EARLIER = { test: [...["holds", "tips", "fees"].map((key) => ({ path: `/${key}`, key })), PAY] };
const [cart, second] = [idOf("carts", 1), idOf("carts", 2)];
const [NEW_CART, PAY_CART] = [{ path: "/carts" }, { ...PAY, path: `/carts/${cart}/pay` }];
const byPath = ({ path }: Call) => ({ path });
const ifStored = ({ path, has }: Call) => (has("carts", { id: path.split("/")[2] }) ? { path } : 404);
const only =
  (own: string) =>
  ({ path }: Call) =>
    path === own ? {} : 409;
const OTHER_CART = "variation A, path=/carts/carts2/pay (after a setup) → 1|2";
const ONE_OBJECT = "payload open: the key came for no other object";
const SEVEN = { ...PAY, path: "/bills/7" };
const TWO_BILLS = [SEVEN, { path: "/bills/30", key: "later" }];
const NESTED = `/shops/3/carts/${cart}`;

test.for<Case>([
  [
    "the key of each earlier route is sent",
    EARLIER,
    ["holds", "tips", "fees"].map((key) => `variation key=${key} → 0|1`),
  ],
  [
    "routes that share their keys by contract get no trial",
    { ...EARLIER, contract: { scope: { endpoint: ["shared"] } } },
    [],
  ],
  [
    "each id of a path is changed, and the query stays",
    { test: [{ ...PAY, path: "/shops/3/bills/7?a=b" }], pay: byPath },
    ["variation A, path=/shops/3/bills/8?a=b → 1|2", "variation A, path=/shops/4/bills/7?a=b → 1|2"],
  ],
  [
    "users that share their keys still get another object",
    { test: [SEVEN], pay: byPath, contract: { scope: { caller: ["shared"] } } },
    ["variation A, path=/bills/8 → 1|2"],
  ],
  ["a recorded object goes before a guess", { test: TWO_BILLS, pay: byPath }, ["variation A, path=/bills/30 → 1|2"]],
  [
    "a guess follows a recorded object with an equal effect",
    { test: TWO_BILLS, pay: ({ path }) => ({ isEight: path.endsWith("8") }) },
    ["variation A, path=/bills/8 → 1|2"],
  ],
  ["a refused guess leaves the object open", { test: [SEVEN], pay: only(SEVEN.path) }, [ONE_OBJECT]],
  ["a guess with an equal effect leaves the object open", { test: [SEVEN] }, [ONE_OBJECT]],
  [
    "a stored id counts although its effect looks equal",
    { test: [SEVEN], pay: () => ({ bill: 7 }) },
    ["variation A, path=/bills/8 → 1|2"],
  ],
  [
    "a guess without an effect leaves a stored id open",
    { test: [SEVEN], pay: ({ path }) => (path === SEVEN.path ? { bill: 7 } : 200) },
    [ONE_OBJECT],
  ],
  [
    "an object that works only later gets the key there",
    { test: TWO_BILLS, pay: ({ path, has }) => (path === SEVEN.path || has("payments") ? { path } : 409) },
    ["variation path=/bills/30 (before #2) → 0|1"],
  ],
  [
    "the later object of another user does not count",
    {
      test: [SEVEN, { path: "/bills/30", key: "later", token: "bob" }],
      pay: ({ path, user }) => (path === SEVEN.path || user ? { path } : 403),
    },
    [ONE_OBJECT],
  ],
  ["a second object is made", { test: [NEW_CART, PAY_CART], pay: ifStored }, [OTHER_CART]],
  [
    "a second object counts although its effect looks equal",
    {
      test: [NEW_CART, PAY_CART],
      pay: ({ path, has }) => (path.includes(cart) || has("carts", { id: second }) ? {} : 404),
    },
    [OTHER_CART],
  ],
  [
    "a second object that refuses gets a trial, but earns no tick",
    { test: [NEW_CART, PAY_CART], pay: only(PAY_CART.path) },
    [OTHER_CART, expect.stringContaining("payload open: no second object could be made")],
  ],
  [
    "the parent of a stored object is settled",
    { test: [NEW_CART, { ...PAY, path: NESTED }], pay: ({ path }) => (path.startsWith("/shops/3") ? { path } : 404) },
    [expect.stringContaining("variation A, path=/shops/3/"), "payload parent-of-object"],
  ],
  [
    "the parent of an unknown object stays open",
    { test: [{ ...PAY, path: NESTED }], pay: only(NESTED) },
    [ONE_OBJECT, ONE_OBJECT],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryUsedKeys, setting)).toEqual(lines));
