import { expect, test } from "vitest";
import { exactRequest } from "../../../http/actions/request/exact-request.ts";
import type { JourneyRequest } from "../../../journeys/record/journey-requests.ts";
import { tryOtherUsers } from "../../../journeys/trials/columns/user/other-users.ts";
import { issuesOf, withTokens } from "../../../journeys/trials/experiments/requests/issuers.ts";
import { type Call, idOf, type Shop } from "./shop.ts";
import { type Case, candidatesOf, PAY, type Setting } from "./shop-route.ts";
import { first, second, seen } from "./user-cases.ts";

type Grant = NonNullable<Shop["grant"]>;

const RETRY = "repeat user=sessions2 (after a second sign-in) → 0";
const noRetry = (words: string) => expect.stringMatching(`^retry open: no second credential .*${words}`);
const MAYBE_OTHER = noRetry("another user");

const tokenOf = ({ headers }: Call) => headers["authorization"]?.replace("Bearer ", "");
const byToken = (call: Call) => [tokenOf(call), call.key];
const ofCustomer = ({ user }: Call) => ({ customer: user });
const forAgent: Grant = ({ body }, insert) => insert("sessions", { user: body["agent"] });
const forNewUser: Grant = ({ body }, insert) => insert("sessions", { user: insert("users", body) });

function granted(body: Call["body"], shop: Setting): Setting {
  const test = [
    { path: "/grants", token: "admin", body },
    { ...PAY, token: first },
  ];
  return { test, grant: forAgent, identify: byToken, ...shop };
}
const AGENT = { agent: "buyer" };

test.for<Case>([
  ["an effect with the owner that the issuer names shows one user", granted(AGENT, { pay: ofCustomer }), [RETRY]],
  [
    "the effect may store the credential beside its owner",
    granted(AGENT, { pay: (call) => ({ ...ofCustomer(call), scope: tokenOf(call) }) }),
    [RETRY],
  ],
  ["a secret shows that the issuer checks who asks", granted({ ...AGENT, password: "secret" }, {}), [RETRY]],
  [
    "a retry that does not run again needs no proof of its user",
    granted(AGENT, { identify: ({ user, key }) => [user, key] }),
    [RETRY],
  ],
  ["an effect without an owner leaves the user unknown", granted(AGENT, {}), [MAYBE_OTHER]],
  [
    "a sign-up that can be repeated makes another user",
    granted(AGENT, { grant: forNewUser, pay: ofCustomer }),
    [MAYBE_OTHER],
  ],
  [
    "a sign-up with a password makes another user, also if no effect names that user",
    granted({ ...AGENT, password: "secret" }, { grant: forNewUser }),
    [MAYBE_OTHER],
  ],
  [
    "a new member of the same team may be another user",
    granted({ team: "red" }, { grant: forNewUser, pay: (call) => ({ ...ofCustomer(call), team: "red" }) }),
    [MAYBE_OTHER],
  ],
  [
    "a setting is no owner if the credential may be the account",
    granted({ ...AGENT, currency: "usd" }, { pay: (call) => ({ account: tokenOf(call), currency: "usd" }) }),
    [MAYBE_OTHER],
  ],
  [
    "an issuer that refuses its repeat earns no tick",
    granted(AGENT, { grant: (call, insert) => (call.has("sessions") ? 409 : forAgent(call, insert)) }),
    [noRetry("cannot be repeated")],
  ],
])("%s", async ([, setting, lines]) => {
  const all = await candidatesOf(tryOtherUsers, setting);
  expect(all.filter((line) => /^(repeat|retry)/.test(line))).toEqual(lines);
});

test.for<Case>([
  ["a key that is stored with a fixed token earns no tick", { identify: byToken }, [noRetry("a fixed one")]],
  ["a key that is stored with the user of a fixed token needs no trial", {}, []],
])("%s", async ([, setting, lines]) => {
  const all = await candidatesOf(tryOtherUsers, { ...setting, test: [{ ...PAY, token: "ann12345678" }] });
  expect(all.filter((line) => /^(repeat|retry)/.test(line))).toEqual(lines);
});

test("one-credential: an issuer that returns the same credential needs no trial", async () => {
  const setting = granted(AGENT, { grant: (call, insert) => (call.has("sessions") ? first : forAgent(call, insert)) });
  const all = await candidatesOf(tryOtherUsers, setting);
  expect(all.filter((line) => /^(repeat|retry)/.test(line))).toEqual(["retry one-credential"]);
});

test("a second recorded credential of one owner is not tried as another user", async () => {
  const grant = { path: "/grants", token: "admin", body: AGENT };
  const setting = granted(AGENT, {
    test: [grant, grant, { ...PAY, token: first }, seen(second)],
    pay: (call) => ({ ...ofCustomer(call), session: tokenOf(call) }),
  });
  expect(await candidatesOf(tryOtherUsers, setting)).not.toContainEqual(expect.stringMatching(/^variation.*sessions2/));
});

/** The payment sends the credential in a field, beside the ids of `count` carts that the test has created later. */
function amongCarts(count: number): Setting {
  const ids = Array.from({ length: count }, (_, at) => [`cart${at}_token`, idOf("carts", at + 1)]);
  const carts = Array.from({ length: count }, () => ({ path: "/carts" }));
  const pay = { ...PAY, body: { access_token: first, ...Object.fromEntries(ids) } };
  return granted(AGENT, {
    test: [{ path: "/grants", token: "admin", body: AGENT }, ...carts, pay],
    pay: ({ body, has }) => (has("sessions", { id: body["access_token"] }) ? { customer: "buyer" } : 401),
    identify: ({ key }) => key,
  });
}

test.for([
  [3, expect.stringContaining("(after a second sign-in)")],
  [12, "retry open: this run tries at most 12 requests that may issue a credential"],
] as const)("a credential behind %i other values from responses is tried, or stays open", async ([count, line]) => {
  const all = await candidatesOf(tryOtherUsers, amongCarts(count));
  expect(all.filter((one) => /^(repeat|retry)/.test(one))).toEqual([line]);
});

const [OLD, NEW] = [idOf("token", 1), idOf("token", 2)];
const basic = (token: string): string => `Basic ${Buffer.from(`${token}:`).toString("base64")}`;

function exchange(path: string, sent: Record<string, string>, headers = {}, text = ""): JourneyRequest {
  const request = exactRequest("POST", path, Object.entries(sent), Buffer.from(""));
  return { request, response: { status: 200, headers, body: { text } } } as JourneyRequest;
}

test.for([
  [
    "a cookie",
    { "set-cookie": `sid=${OLD}; HttpOnly` },
    "",
    (token: string) => exchange("/pay", { cookie: `a=b; sid=${token}` }),
  ],
  ["a header", { "x-granted": OLD }, "", (token: string) => exchange("/pay", { "x-api-key": token })],
  [
    "a field that becomes a Basic name",
    {},
    `{"a":"${OLD}"}`,
    (token: string) => exchange("/pay", { authorization: basic(token) }),
  ],
  ["a field that goes into a query", {}, `{"a":"${OLD}"}`, (token: string) => exchange(`/pay?api_key=${token}`, {})],
] as const)("%s can carry a credential", ([, headers, text, payWith]) => {
  const [issuer, pay] = [exchange("/grants", {}, headers, text), payWith(OLD)];
  const echo = exchange("/me", { authorization: OLD }, headers, text);
  const issues = issuesOf(pay, [issuer, echo, pay]);
  expect(issues.map((one) => one.issuer)).toEqual([issuer]);
  const { path, headers: expected } = payWith(NEW).request;
  expect(issues.map((issue) => withTokens(pay, issue, [NEW]))).toMatchObject([{ path, headers: expected }]);
});
