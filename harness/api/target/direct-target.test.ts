import { assert, expect, test } from "vitest";
import { withKeyInBody } from "../../model/target/payload.ts";
import { chosenTarget } from "./chosen-target.ts";
import { partsAt } from "./target-parts.ts";
import { sourceArguments, targetAgain } from "./target-source.ts";

const given = { url: ["http://127.0.0.1:1"], request: "POST /orders" };

test("a curl command gives a form, the place of its key, and a source without its secrets", async () => {
  const curl =
    "curl 'http://127.0.0.1:1/orders?api_key=Zq7Lw2Xv9Kp4' -u sk_Hn6Tq81x: -H 'X-Idempotency-Key: a' -d amount=5";
  const [{ target, source }] = await partsAt(undefined, { curl, effects: "/orders?api_key=Zq7Lw2Xv9Kp4" });
  expect(target.file.operations["request"]?.request.form).toEqual({ amount: "5" });
  expect(target.contract.key.placement).toEqual({ header: "x-idempotency-key" });
  expect(source).toMatchObject({ headers: ["authorization"], keyHeader: "x-idempotency-key: ${key}" });
  expect(JSON.stringify(source)).not.toMatch(/Zq7Lw2|sk_Hn6|Basic/);
});

test.each([
  [String.raw`{"query":"mutation { pay @idempotent(key: \"KEY\") { id } }"}`, "4f5b-6ebf"],
  [String.raw`{"query":"mutation { pay(token: \"KEY\") { id } }"}`, "${key}"],
  ["<pay><token>KEY</token></pay>", "${key}"],
])("the key inside %s is replaced, and a request without a key lacks it", async (text, pasted) => {
  const { contract, file } = await chosenTarget(undefined, { ...given, body: text.replace("KEY", pasted) });
  const { placement } = contract.key;
  const body = String(file.operations["request"]?.request.body);
  expect(body).toBe(text.replace("KEY", ""));
  expect("body" in placement && withKeyInBody(body, placement.body, "KEY")).toBe(text);
});

test.each([
  [{ body: `${'{"a":'.repeat(20_000)}1${"}".repeat(20_000)}` }, /--body: .*more than \d+ levels/],
  [{ volatile: ["ray"] }, /--volatile: .*pointer/],
  [{ contract: "stripe" }, /--contract: found .*did you mean stripe-v1/],
  [{ rateLimit: "25" }, /--rate-limit: found 25, expected .* 25\/s/],
  [{ effects: "DELETE /orders" }, /--effects: found DELETE/],
  [{ effects: "GET http://127.0.0.1:2/orders" }, /on the host of --url/],
  [{ body: "amount=5", outcome: ["/amout"] }, /--outcome: found \/amout, expected a field of --body/],
])("mistake %# is named by its flag", async (options, message) => {
  await expect(chosenTarget(undefined, { ...given, ...options })).rejects.toThrow(message);
});

test("the command that repeats a run has the options of its connection", async () => {
  const [{ source }] = await partsAt(undefined, { curl: "curl -skL 127.0.0.1:1/a --pass $HOME --retry 2 -d a=1" });
  const words = source ? sourceArguments(source) : [];
  const [again] = await partsAt(undefined, { ...given, curl: words[words.indexOf("--curl") + 1] ?? "" });
  expect(again.source).toMatchObject({
    connection: [{ name: "insecure" }, { name: "location" }, { name: "pass", value: "${env:HOME}" }],
  });
});

test("204 is a success, as in a target file", async () => {
  expect((await chosenTarget(undefined, given)).file.operations["request"]?.success).toEqual([200, 201, 202, 204]);
});

const USERS = {
  header: ["Authorization: Bearer of-alice", "x-tenant: north"],
  otherUser: ["authorization: Bearer of-bob"],
};

test("flags give a second user and another query, and a replay asks for that user again", async () => {
  const [{ target, source }] = await partsAt(undefined, { ...given, ...USERS, otherQuery: "?channel=phone" });
  expect(target.file.callers["other"]?.headers).toEqual({ authorization: "Bearer of-bob", "x-tenant": "north" });
  expect(target.file.operations["request"]?.query).toBe("channel=phone");
  expect(JSON.stringify(source)).not.toContain("of-bob");
  assert(source);
  await expect(targetAgain(source, { header: USERS.header })).rejects.toThrow("--other-user 'authorization: …'");
  expect((await targetAgain(source, USERS)).file).toEqual(target.file);
});

test("a replay keeps another route and an invalid body, and asks for the second token again", async () => {
  const tokens = { ...USERS, otherCredential: ["authorization: Bearer renewed"] };
  const flags = { effects: "GET /orders", otherRequest: "PUT /refunds", invalid: '{"amount":-1}' };
  const [{ target, source }] = await partsAt(undefined, { ...given, body: '{"amount":5}', ...tokens, ...flags });
  expect(target.file.callers["caller"]?.also).toEqual([
    { headers: { authorization: "Bearer renewed", "x-tenant": "north" } },
  ]);
  expect(JSON.stringify(source)).not.toContain("renewed");
  assert(source);
  await expect(targetAgain(source, USERS)).rejects.toThrow("--other-credential 'authorization: …'");
  expect(await targetAgain(source, tokens)).toMatchObject({
    file: { operations: { request: { invalid: { amount: -1 } } } },
    remote: { otherRequest: { method: "PUT", path: "/refunds" } },
  });
});

test.each([
  [{ otherUser: ["bob"] }, /--other-user: .*expected 'name: value'/],
  [{ otherUser: ["authorization: Bearer of-alice"] }, /expected that of a second user/],
  [{ otherCredential: ["authorization: Bearer of-alice"] }, /expected that of a second token/],
  [{ otherRequest: "/refunds" }, /--other-request: .*expected a method and a path/],
  [{ invalid: "amount" }, /--invalid: found no JSON object/],
  [{ otherQuery: "a b" }, /--other-query/],
])("%j is refused beside a second user", async (options, message) => {
  await expect(chosenTarget(undefined, { ...given, ...USERS, ...options })).rejects.toThrow(message);
});
