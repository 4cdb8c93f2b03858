import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { Failure } from "../../core/fail.ts";
import { temporaryFiles } from "../../dev/testing/temporary-files.ts";
import { TEST_SECRET } from "../../http/samples/test-values.ts";
import { mapIn } from "../../target-file/file-value.ts";
import { projectAt } from "../project/project.ts";
import { testSecretOf } from "../project/settings/env-values.ts";
import { ownTokens } from "./own-token.ts";
import { secretLeads } from "./secrets.ts";

async function shop() {
  const directory = await temporaryFiles({
    "package.json": JSON.stringify({ dependencies: { express: "1", jsonwebtoken: "1" } }),
    "server.js": 'setting("SERVICE_API_KEY", ""); process.env.SHOP_API_KEY; process.env.JWT_SECRET',
  });
  return projectAt(directory);
}

/** Returns the `start.env` of each recovery attempt. */
async function tried(facts: Partial<Failure>, env: object, sent: object = {}, headers = {}) {
  const given = { name: "shop", place: { start: { env } }, caller: { headers: sent } };
  const recorded = [{ method: "POST", path: "/orders", headers, body: "" }];
  const leads = secretLeads(new Failure("not-ready", "", facts), given, await shop(), recorded);
  return leads.flatMap(({ changes }) => changes.map((one) => mapIn(one.given.place, ["start", "env"])));
}

test.each([
  "- JWT_SECRET: String must contain at least 64 character(s)",
  "jwt_secret\n  String should have at least 64 characters",
])("the log %j gets a longer test secret, and the user's secret stays", async (log) => {
  expect(await tried({ log }, { JWT_SECRET: TEST_SECRET })).toEqual([{ JWT_SECRET: expect.stringMatching(/^.{64}$/) }]);
  expect(await tried({ log }, { JWT_SECRET: "mine" })).toEqual([]);
});

test("a longer test secret signs the token of the caller", async () => {
  const env = { JWT_SECRET: testSecretOf(64) };
  const [token] = ownTokens(await shop(), env, [{ name: "JWT_SECRET", value: TEST_SECRET }]);
  const [head, claims, signature] = token?.value.replace("Bearer ", "").split(".") ?? [];
  expect(token?.env).toEqual(env);
  expect(signature).toBe(createHmac("sha256", env.JWT_SECRET).update(`${head}.${claims}`).digest("base64url"));
});

test("the variable with the name of a credential header gets what the caller sends, and never a recorded key", async () => {
  const facts = { refusal: { status: 503, shown: "503 Service API key is not configured" } };
  const headers = { "X-Service-Api-Key": "k1" };
  expect(await tried(facts, {}, headers)).toEqual([{ SERVICE_API_KEY: "k1" }]);
  expect(await tried(facts, {}, {}, headers)).toEqual([{ SERVICE_API_KEY: TEST_SECRET }]);
  expect(await tried(facts, { SERVICE_API_KEY: "mine" }, headers)).toEqual([]);
  expect(await tried(facts, {}, { "x-other-api-key": "k1" })).toEqual([]);
});

test("a variable that only ends like the header gets only the test secret, and only after a 401", async () => {
  const got = (status: number, value: string) => tried({ refusal: { status, shown: "" } }, {}, { "x-api-key": value });
  expect(await got(401, TEST_SECRET)).toEqual([{ SHOP_API_KEY: TEST_SECRET }]);
  expect([await got(500, TEST_SECRET), await got(401, "k1")]).toEqual([[], []]);
});
