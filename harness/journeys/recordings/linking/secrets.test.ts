import { expect, test } from "vitest";
import { keepInherited } from "../../../model/target/secrets.ts";
import { basic, type RawRequest, recorded } from "../recorded.ts";
import { Linking } from "./linking.ts";
import { Secrets } from "./secrets.ts";

const SECRET = "s3cr3t-Value9";
const JWT = `eyJhbGciOiJIUzI1NiJ9.e30.${SECRET}`;
const XML = [["content-type", "text/xml"]] as const;

test.each<[string, Partial<RawRequest>]>([
  ["a bearer token", { headers: [["Authorization", `Bearer ${SECRET}`]] }],
  ["an API key", { headers: [["X-Api-Key", SECRET]] }],
  ["a cookie", { headers: [["Cookie", `theme=dark; other=${SECRET}`]] }],
  ["a Basic header", { headers: [["Authorization", basic(`ann:${SECRET}`)]] }],
  ["the user of a URL", { url: `http://ann:${SECRET}@localhost/orders` }],
  ["a query", { url: `/orders?a=1&login_token=${SECRET}` }],
  ["a signed token in a path", { url: `/orders/${JWT}/pay` }],
  ["a signed token in any header", { headers: [["X-Context", `v1,${JWT}`]] }],
  ["a nested field", { body: JSON.stringify({ a: [{ clientSecret: SECRET }] }) }],
  ["the CSRF token of Laravel", { body: [["_token", SECRET]] }],
  ["the CSRF token of ASP.NET", { body: [["__RequestVerificationToken", SECRET]] }],
  ["a CSRF header", { headers: [["X-CSRF", SECRET]] }],
  ["a form", { body: [["user[password]", SECRET]] }],
  ["a password that is repeated", { body: JSON.stringify({ password: "letmein", again: "letmein" }) }],
  ["XML", { headers: XML, body: `<a><w:Password type="x">${SECRET}</w:Password></a>` }],
  ["a GraphQL query", { body: JSON.stringify({ query: `mutation { login(password: "${SECRET}") { id } }` }) }],
  ["a session id", { url: `/orders?sessionid=${SECRET}-0001` }],
  ["a connection string", { body: JSON.stringify({ to: "postgres://shop:letmein@db.test" }) }],
  ["a signed URL", { body: [["file", `https://a.test/a?X-Amz-Signature=${SECRET}`]] }],
  ["JSON in a string", { body: JSON.stringify({ a: JSON.stringify({ api_key: SECRET, pwd: "letmein" }) }) }],
  ["the fields of credentials", { body: JSON.stringify({ credentials: { value: "letmein", data: SECRET } }) }],
  [
    "a token of letters in a path",
    { url: "/teams/letmein", reply: { status: 200, headers: {}, body: '{"invite_token":"letmein"}' } },
  ],
  ["the path of a bot", { url: `/bot17:${SECRET}/sendMessage` }],
  ["the code of OAuth", { url: `/oauth/return?code=${SECRET}` }],
  ["the code of a second factor", { url: "/2fa", body: JSON.stringify({ code: 482913 }) }],
  ["a number in a GraphQL query", { body: JSON.stringify({ query: "mutation { pay(pin: 482913) }" }) }],
  ["broken JSON", { body: `{"password": ${SECRET}` }],
  [
    "a token that a response gave",
    {
      body: JSON.stringify({ t: SECRET }),
      reply: { status: 200, headers: {}, body: JSON.stringify({ token: SECRET }) },
    },
  ],
  ["the key of a provider", { body: JSON.stringify({ note: `sk_live_${SECRET}` }) }],
])("the secret in %s is in no request that is written", (_, raw) => {
  const one = recorded({ method: "POST", url: "/orders", headers: [], body: "", ...raw });
  const known = {
    steps: [],
    secrets: new Secrets({ requests: [one] }),
    defaults: {},
    guesses: new Map(),
  };
  for (const hasRecordedSecrets of [false, true]) {
    const text = JSON.stringify(new Linking(one, known, { hasRecordedSecrets }).request);
    for (const secret of [SECRET, "letmein", "482913", basic(`ann:${SECRET}`).slice(6)])
      expect(text).not.toContain(secret);
  }
});

test("a card token, a key, and a plain word stay as they are", () => {
  const body = JSON.stringify({ token: "tok_visa", user: "admin", shipping: "pin board", spinner: "x" });
  const one = recorded({ method: "POST", url: "/orders?page=2", headers: [["X-Tenant", "acme"]], body });
  const known = {
    steps: [],
    secrets: new Secrets({ requests: [one] }),
    defaults: {},
    guesses: new Map(),
  };
  expect(new Linking(one, known, {}).request).toEqual(one.request);
});

test("a secret of the shell and a constant random header are secrets under any name, but a nonce is not", () => {
  keepInherited(["madeup-of-shell"]);
  const requests = ["/orders", "/refunds"].map((url, index) => {
    const headers = [
      ["X-Partner", "madeupZq7Lw2Xv9"],
      ["X-Nonce", `a1b2c3d4e5f6g${index}`],
    ] as const;
    return recorded({ method: "POST", url, headers, body: '{"via":"madeup-of-shell"}' });
  });
  const known = { steps: [], secrets: new Secrets({ requests }), defaults: {}, guesses: new Map() };
  const text = JSON.stringify(requests.map((one) => new Linking(one, known, {}).request));
  expect(text).not.toContain("madeup");
  expect(known.secrets.hidden({ kind: "header", name: "x-nonce", value: "a1b2c3d4e5f6g0" })).toBeUndefined();
});
