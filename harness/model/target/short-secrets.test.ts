import { beforeEach, expect, test } from "vitest";
import { keepSecretsOf } from "../../service/recorded-secrets.ts";
import { payloadOf } from "../../service/trace/call-payload.ts";
import type { HttpMessage } from "./message-secrets.ts";
import { forgetSecrets, redacted, redactedHeaders } from "./secrets.ts";

beforeEach(forgetSecrets);

const json = (value: unknown, url = "/pay"): HttpMessage => ({ url, body: JSON.stringify(value) });

/** Returns a message as the history stores it, with its secrets redacted. */
function shown(message: HttpMessage): string {
  keepSecretsOf(message);
  const headers = redactedHeaders((message.headers ?? {}) as Record<string, string>, {}, "", []);
  return [redacted(message.url ?? "", []), redacted(message.body ?? "", []), ...Object.values(headers)].join(" ");
}

test.each([
  "password",
  "pin",
  "newPin",
  "otp",
  "totp",
  "passcode",
  "cvv",
  "securityCode",
  "mfa_code",
  "verification_code",
])("a short number in the field %s is hidden as a text and as a number, and JSON stays valid", (name) => {
  const message = json({ a: [{ [name]: 482 }], [name]: "604817" });
  expect(shown(message)).not.toMatch(/482|604817/);
  expect(() => JSON.parse(redacted(message.body ?? "", []))).not.toThrow();
});

test.each<[string, HttpMessage]>([
  ["a form", { body: "a=1&user%5Bpin%5D=4821" }],
  ["a multipart form", { body: '--b\r\nContent-Disposition: form-data; name="cvc"\r\n\r\n4821\r\n--b--' }],
  ["a query", { url: "/pay?otp=4821" }],
  ["a header", { headers: { "x-otp": "4821" } }],
  ["an argument of GraphQL", json({ query: 'mutation { pay(pin: 4821, otp: "48210") }' })],
  ["a variable of GraphQL", json({ query: "mutation($p: Int) { pay(pin: $p) }", variables: { p: 4821 } })],
  ["a list", json({ backup_codes: ["4821", 48210] })],
  ["the code of a second factor", json({ code: "4821" }, "/2fa/verify")],
  ["the code of OAuth", { url: "/return?code=ab4821cd&state=x7Kq2" }],
  ["the code in a Referer", { headers: { referer: "http://shop.test/oauth/done?code=ab4821cd" } }],
  ["a magic link in a redirect", { headers: { location: "/magic/x4821k9q2" }, status: 302 }],
  ["a ticket in a redirect", { headers: { location: "/welcome?ticket=abcdef4821abcdef" }, status: 302 }],
  ["the path of a bot", { url: "/bot4821:ABC/sendMessage" }],
  ["the path of a one-time code", { url: "/otp/4821" }],
])("the secret in %s is hidden", (_, message) => {
  expect(shown(message)).not.toContain("4821");
});

test.each(["checking 4821 for mia", "{ pin: '4821' }", '{"entered":"4821"}', "Key (pin)=(4821) exists", "a\\n4821"])(
  "a PIN is hidden where %j repeats it",
  (text) => {
    keepSecretsOf(json({ pin: "4821" }));
    expect(redacted(text, [])).not.toContain("4821");
  },
);

test.each([
  '{"amount":4821,"order_id":"4821","weight":4821}',
  "amount=4821",
  "/orders/4821/pay",
  "wallets.balance is 4821",
  "paid 4821 cents, 48.4821, 14821, and 7b0c3a52-4821-4c57",
  "4821",
])("a number that is equal to a PIN stays in %j", (text) => {
  keepSecretsOf(json({ pin: "4821" }));
  expect(redacted(text, [])).toBe(text);
});

test.each<HttpMessage>([
  json({ code: "SAVE2024" }, "/coupons/verify"),
  json({ code: "123456", country_code: "DE" }, "/products"),
  json({ code: "SAVE20" }, "/checkout/sessions"),
  json({ mfa: "required" }, "/login"),
  { ...json({ code: 40001 }, ""), requested: "/login", status: 200 },
  { url: "/regions?code=US&state=CA" },
  { url: "/offers?code=SUMMER2024&state=active" },
  { ...json({ code: 40001 }, ""), requested: "/login", status: 401 },
  { ...json({ code: "mfa_required" }, ""), requested: "/login", status: 200 },
  { url: "/invites/7b0c3a52-1f0e-4c57-9a55-0d2f6f1c8e11/accept" },
  { url: "/confirm/ord_8Fk2Lq9Zx7Tb31aa" },
  { url: "/jobs/17:batchCancel" },
  { url: "/auth/resendverification" },
  { url: "/reset/request-new-link" },
])("an ordinary code or id stays in %j", (message) => {
  expect(shown(message)).toBe(`${message.url} ${message.body ?? ""}`);
});

test.each(["Your code is 482913", "482913 is your Shop code", "otp=482913", "Open https://shop.test/reset/k482913x7"])(
  "a call to a mock hides what the service has made up in %j",
  (text) => {
    const call = { path: "/sms", query: "", body: JSON.stringify({ text, note: "error code 23505" }), contentType: "" };
    const payload = payloadOf(call, { secrets: [], pointers: [] });
    expect(payload["/text"]).toContain("[redacted]");
    expect(payload["/note"]).toBe("error code 23505");
  },
);
