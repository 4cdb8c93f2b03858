import { expect, test } from "vitest";
import { tryOtherPayloads } from "../../../journeys/trials/columns/payload/other-payloads.ts";
import { type Call, idOf } from "./shop.ts";
import { type Case, candidatesOf, PAY, type Setting } from "./shop-route.ts";

const own = (body: Call["body"]) => ({ ...PAY, body });
const later = (body: Call["body"], path = "/pay") => ({ path, key: `later-${Object.keys(body)}`, body });
const AMOUNT = { test: [own({ amount: 5 })] };
const VARIED = "variation A, amount=6 → 1";
const FIXED: Setting = { ...AMOUNT, pay: ({ body }) => (body["amount"] === 5 ? body : 400) };
const NO_VALUE = "payload open: no other valid value was found for amount";
const SECOND: Setting = {
  test: [own({ amount: 5 }), later({ amount: 70 })],
  pay: ({ body, has }) => (body["amount"] === 5 || has("payments") ? body : 400),
};
const MEASURED = { ...AMOUNT, request: { measuredKey: "ref" }, review: { level: "note", sites: ["not-refused"] } };

test.for<Case>([
  [
    "each field that changes the effect gets a trial",
    { test: [own({ amount: 5, tip: 1 })] },
    [VARIED, "variation A, tip=2 → 1"],
  ],
  ["with a key in the body, both requests may run", { ...AMOUNT, request: { onceBy: "field" } }, [`${VARIED}|2`]],
  [
    "a contract without a fingerprint earns no tick",
    { ...AMOUNT, contract: { fingerprint: "none" } },
    ["repeat A, amount=6 → 1", "payload open: the contract does not compare payloads"],
  ],
  ["an empty payload has no variants", {}, ["payload same-effect"]],
  [
    "each ignored field is settled",
    { test: [own({ a: 1, b: 1 })], pay: () => ({}) },
    ["payload same-effect", "payload same-effect"],
  ],
  ["a field without a second valid value stays open", FIXED, [NO_VALUE]],
  ["a field that a used key refuses first is settled", { ...FIXED, onMismatch: 422 }, ["payload compared-field"]],
  ["the usual refusal of a value settles nothing", { ...FIXED, onMismatch: 400 }, [NO_VALUE]],
  [
    "the usual refusal of a repeat settles nothing",
    { ...FIXED, onMismatch: 409, facts: { repeat: { status: 409 } } },
    [NO_VALUE],
  ],
  [
    "each recorded body gets a trial",
    { test: [PAY, later({ a: 1 }), later({ b: 1 }), later({ c: 1 }, "/tips")] },
    ["variation A, a=1 → 1", "variation A, b=1 → 1"],
  ],
  ["a body that works only later is sent there", SECOND, ["variation amount=70 (before #2) → 0|1"]],
  [
    "state in memory allows no later body",
    { ...SECOND, plays: { losesMemory: true } },
    ["payload invalid-body", NO_VALUE],
  ],
  [
    "an ignored request under a measured key raises a question",
    MEASURED,
    [VARIED, "payload undecided: answer the question about a different request to POST /pay"],
  ],
  ["a declared key raises no question", { ...MEASURED, request: {} }, [VARIED]],
  ["another note raises no question", { ...MEASURED, review: { level: "note" } }, [VARIED]],
  ["a route without a key has no trials of it", { test: [{ path: "/pay" }] }, ["payload no-client-key"]],
  [
    "an id that may be a key leaves the cell open",
    { test: [{ path: "/pay", body: { ref: "a1" } }] },
    [expect.stringMatching(/^payload open: .* ref is a key/)],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryOtherPayloads, setting)).toEqual(lines));

const cart = idOf("carts", 1);
const NO_CART = "payload open: no second cart could be made:";
const withCarts = (ofSecond: (call: Call) => Call["body"] | number, ofUnknown = 404): Setting => ({
  test: [{ path: "/carts" }, own({ cart })],
  pay: (call) =>
    call.body["cart"] === cart ? call.body : call.has("carts", { id: call.body["cart"] }) ? ofSecond(call) : ofUnknown,
});
const OTHER_CART = "variation A, cart=carts2 (after a setup) → 1";

test.for<Case>([
  ["an id gets a second object", withCarts(({ body }) => body), [OTHER_CART]],
  ["an id gets a second object although unknown ids are ignored", withCarts(({ body }) => body, 200), [OTHER_CART]],
  ["a checked id gets a trial although its effect looks equal", withCarts(() => ({ cart })), [OTHER_CART]],
  ["an unchecked id with an equal effect is settled", withCarts(() => ({ cart }), 200), ["payload same-effect"]],
  ["an id stays open if its second object refuses", withCarts(() => 409), [expect.stringContaining(NO_CART)]],
  [
    "an id stays open if its second object does nothing",
    withCarts(() => 200, 200),
    [`${NO_CART} the request then does nothing`],
  ],
  [
    "an object that works only after the first one is made then",
    withCarts(({ body, has }) => (has("payments") ? body : 409)),
    [expect.stringMatching(/^variation key=\S+ cart=carts2 \(after a setup\) → 0$/)],
  ],
  [
    "state in memory leaves an id open",
    { ...withCarts(({ body }) => body, 200), plays: { losesMemory: true } },
    [`${NO_CART} the service keeps state in memory`],
  ],
])("%s", async ([, setting, lines]) => expect(await candidatesOf(tryOtherPayloads, setting)).toEqual(lines));
