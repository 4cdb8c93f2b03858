import { expect, test } from "vitest";
import { type HttpMessage, secretsInMessage } from "./message-secrets.ts";

const SECRET = "Zq7Lw2Xv9Kp4Hn6Tb1";
const UUID = "7b0c3a52-1f0e-4c57-9a55-0d2f6f1c8e11";
const json = (value: unknown): HttpMessage => ({ body: JSON.stringify(value) });

test.each<[string, HttpMessage]>([
  ["a bearer token", { headers: { Authorization: `Bearer ${SECRET}` } }],
  ["a Basic header", { headers: { authorization: `Basic ${btoa(`ann:${SECRET}`)}` } }],
  ["a new cookie", { headers: { "set-cookie": ["a=b", `sid=${SECRET}; Path=/`] } }],
  ["a redirect", { headers: { location: `/done#access_token=${SECRET}` } }],
  ["a session id in a query", { url: `/orders?a=1&sessionid=${SECRET}` }],
  ["a session id in a path", { url: `/orders;jsessionid=${SECRET}` }],
  ["a URL in a query", { url: `/go?to=${encodeURIComponent(`https://a.test/?sig=${SECRET}`)}` }],
  ["a signing key", json({ signingKey: SECRET })],
  ["the token of a login", json({ data: { token: SECRET } })],
  ["the password of a URL", json({ to: `redis://:${SECRET}@db.test` })],
  ["a connection string", json({ to: `Server=db;User Id=sa;Password=${SECRET};` })],
  ["a signed URL", json({ file: `https://a.test/a.pdf?X-Amz-Signature=${SECRET}` })],
  [
    "a private key",
    json({ a: ["BEGIN", "END"].map((one) => `-----${one} EC PRIVATE KEY-----`).join(`\n${SECRET}\n`) }),
  ],
  ["JSON in a string", json({ metadata: JSON.stringify({ api_key: SECRET }) })],
  ["a field of credentials", json({ credentials: [{ data: SECRET }] })],
  ["a pair of name and value", json([{ name: "API_KEY", value: SECRET }])],
  ["a form", { body: `a=1&user%5Bpassword%5D=${SECRET}` }],
  ["a multipart form", { body: `--b\r\nContent-Disposition: form-data; name="pwd"\r\n\r\n${SECRET}\r\n--b--` }],
  ["XML", { body: `<a><w:Password type="x">${SECRET}</w:Password></a>` }],
  ["a page", { body: `<input value="${SECRET}" type="hidden" name="_csrf">` }],
  ["JSON that is cut off", { body: `{"password": "${SECRET}", "a` }],
  ["very deep JSON", { body: `${"[".repeat(20_000)}{"secret":"${SECRET}"}${"]".repeat(20_000)}` }],
])("the secret in %s is found", (_, message) => {
  expect(secretsInMessage(message)).toContain(SECRET);
});

test("a secret is found decoded and as it is spelled", () => {
  expect(secretsInMessage({ body: "password=a%26b+cd" })).toEqual(expect.arrayContaining(["a%26b+cd", "a&b cd"]));
  expect(secretsInMessage(json({ password: 'ab"cd' }))).toEqual(['ab\\"cd', 'ab"cd']);
});

test("keys, ids, and facts about secrets are no secrets", () => {
  const headers = { "Idempotency-Key": UUID, cookie: `cart=${UUID}`, "www-authenticate": "Bearer" };
  const body = json({
    idempotency_token: SECRET,
    product_key: SECRET,
    token: "tok_visa",
    token_type: "Bearer",
    session_id: UUID,
    secretary: "Anna",
    credentials: { email: "ann@example.com" },
  });
  expect(secretsInMessage({ headers, url: `/done?session_id=cs_test_${SECRET}`, ...body })).toEqual([]);
});

test.each(["a", "a=", "<a ", "eyJ-", "://a:", " "])("a long run of %j is searched within the time limit", (part) => {
  expect(secretsInMessage({ body: part.repeat(200_000) })).toEqual([]);
});

const CARD = "4242424242424242";

test.each<[string, HttpMessage]>([
  ["1234567890123", json({ card: { number: "1234567890123" } })],
  ["1234567890123", json({ creditCards: [{ no: 1234567890123 }] })],
  ["1234 5678 9012", json({ card: { details: { number: "1234 5678 9012" } } })],
  ["1234567890123", { body: "cards[0][number]=1234567890123" }],
  ["73a9f1c2", json({ verification: { code: "73a9f1c2" } })],
  [SECRET, json({ api: { key: SECRET } })],
  [CARD, json({ source: { number: CARD } })],
  [CARD, json({ query: `mutation { pay(card: { number: "${CARD}" }) { id } }` })],
  [CARD, { body: `<card><number>${CARD}</number></card>` }],
  ["3782-822463-10005", json({ pan: "3782-822463-10005" })],
])("the whole path of a field, or the format of a card's number, reveals %s in %j", (secret, message) => {
  expect(secretsInMessage(message)).toContain(secret);
});

test("other numbers and codes in nested fields are no secrets", () => {
  const message = json({
    order: { number: "4242424242424241", id: CARD },
    card: { note: "table 12345678", invoice: { number: "2027000123" } },
    errors: { email: { code: "already_taken" } },
  });
  expect(secretsInMessage(message)).toEqual([]);
});
