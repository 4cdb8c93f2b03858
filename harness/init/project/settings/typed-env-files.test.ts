import { expect, test } from "vitest";
import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import { assignmentsIn } from "../../../target-file/text/env-text.ts";
import { variablesFor } from "./variables.ts";

test.each([
  ["A=“b c”", "b c"],
  ["A=‘b c’ # mine", "b c"],
  ['export A="b";', "b"],
  ['declare -x A="b"', "b"],
  ["$env:A = 'b'", "b"],
  ['A="one\\ntwo \\"three\\""', 'one\ntwo "three"'],
  ['A="C:\\files"', "C:\\files"],
  ["A='one\\ntwo'", "one\\ntwo"],
])("the line %j of an env file sets A to %j", (line, value) => {
  expect(assignmentsIn(line)).toEqual([["A", value]]);
});

function proposed(text: string): Readonly<Record<string, string>> {
  const assignments = assignmentsIn(text).map(([name, value]) => ({ name, value, file: ".env", mayBeLoaded: true }));
  return Object.fromEntries(
    variablesFor([], assignments, { libraries: "" }, false).map((one) => [one.name, one.value]),
  );
}

test("numbers, booleans, and short plain words are copied", () => {
  const plain = {
    POOL: "20",
    FEE: "0.025",
    TOKEN_TTL: "86400000",
    AUTH_REQUIRED: "False",
    CURRENCY_CODE: "eur",
    REGION: "us-east-1",
    JWT_ALGORITHM: "HS256",
    JWT_EXPIRES_IN: "15m",
    KEY_HEADER: "Idempotency-Key",
    API_PREFIX: "/api/v1",
    COOKIE_SAME_SITE: "lax",
    DB_PREFIX: "mw_",
    DB_MIGRATION: "./src/schema/migrations",
    DB_SEED: "./src/schema/seeder",
    CHAT_MODEL: "large-writer-4-20250514",
  };
  const lines = Object.entries(plain).map((pair) => pair.join("="));
  expect(proposed(lines.join("\n"))).toEqual(plain);
});

test.each([
  ["JWT_SECRET=/Zk3mQ9vB7xL2pR8sT1uW4yA6cE0gH5jK8nM3oP7qS0=", btoa(TEST_SECRET)],
  ["SIGNING_PASSPHRASE=horse", TEST_SECRET],
  ["WALLET_MNEMONIC=correct horse battery", TEST_SECRET],
  ["WALLET_SEED=correct/horse", TEST_SECRET],
  ["COOKIE_SECRET=lax", TEST_SECRET],
  ["CHAT_MODEL=sk-a8f3k2m9x7q1b5c4d6e0h2j4", TEST_SECRET],
  ["UPLOAD_DIR=./uploads", "${scratch}"],
  ["ADMIN_PW=horse", TEST_SECRET],
  ["PARTNER_AUTH=Basic bWU6bWluZQ", TEST_SECRET],
  ["adminPin=4711", "7777"],
  ["ACCESS_CODE=777777", "333333"],
  ["PAYER=4242424242424242", "7777777777777777"],
  ["CIPHER=00112233445566778899aabbccddeeff", "fedcba9876543210fedcba9876543210"],
  ["ANYTHING=hunter22", "idemproof"],
  ["ANYTHING=xKqPzLmA", "idemproof"],
  ["ANYTHING=correct horse", "idemproof"],
  ["LABEL=${SHOP}-$(whoami)", "idemproof"],
  ["OWNER=me@mine.example", "idemproof@example.com"],
  ["UPLOAD_DIR=/home/me/uploads", "${scratch}"],
  ['CORS_ORIGINS=["https://mine.example"]', "[]"],
  ["CLEANUP=*/5 * * * *", "0 0 1 1 *"],
  ["HOST=0.0.0.0", "127.0.0.1"],
  ["API_BASE_URL=http://127.0.0.1:9080", "${dependency.api}"],
  ["RETURNS_SERVICE_URL=https://mine.example", "${dependency.returns}"],
  ["JWT_ISSUER=https://mine.example", "https://unset.invalid"],
  ["PRIVATE_KEY=-----BEGIN KEY-----\nbWluZQ\nbWluZW1pbmU==\n-----END KEY-----", TEST_SECRET],
])("the line %j of an env file is replaced by %j", (line, value) => {
  expect(Object.values(proposed(line))).toEqual([value]);
});

test.each([
  ["CHAT_API_KEY", "", undefined, true, []],
  ["CHAT_API_KEY", "", "", true, []],
  ["CHAT_API_KEY", "sk-...", "", false, []],
  ["CHAT_API_KEY", "sk-...", undefined, false, [TEST_SECRET]],
  ["CHAT_API_KEY", "sk-mine", "", true, [TEST_SECRET]],
  ["ADMIN_API_KEY", "", undefined, true, [TEST_SECRET]],
  ["JWT_SECRET", "", "", true, [TEST_SECRET]],
])("%s=%s with the default %j (loaded: %j) gets %j", (name, value, fallback, mayBeLoaded, values) => {
  const assigned = { name, value, file: ".env", mayBeLoaded };
  const variables = variablesFor([{ name, fallback }], [assigned], { libraries: "" }, true);
  expect(variables.map((one) => one.value)).toEqual(values);
});

test("a variable that names a driver keeps its value, and chooses the store", () => {
  expect(proposed("DB_CONNECTION=mysql\nDB_HOST=localhost")).toEqual({
    DB_CONNECTION: "mysql",
    DB_HOST: "${mysql.host}",
  });
});
