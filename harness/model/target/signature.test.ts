import { expect, test } from "vitest";
import { lifetimeOf, type Scheme, signatureOf } from "./signature.ts";

const SECRET = "whsec_c2VjcmV0LW9mLXRoZS1zZW5kZXI=";
const BODY = '{"note":"Tee für ${body} $& 5 €"}';
const AT = 1_700_000_000;

/** The verifiers that reports/measurements.md names accepted these headers, and refused them for another body. */
test.each<[Scheme, object]>([
  [
    "razorpay",
    {
      "x-razorpay-event-id": "msg_1",
      "x-razorpay-signature": "755a01813f6a29d2863e58611979f86e4134cd8727c82f45a08628a360b7df6a",
    },
  ],
  [
    "paddle",
    { "paddle-signature": "ts=1700000000;h1=50dd2e2406dab093da4755af3fbd3fdd2579b1215a3674b758706715a3995c0f" },
  ],
  [
    "slack",
    {
      "x-slack-request-timestamp": "1700000000",
      "x-slack-signature": "v0=c006b80b861f9edf84013d6acc37fe8f8316950e833f6a737577655b9886bd1b",
    },
  ],
  [
    "shopify",
    {
      "x-shopify-webhook-id": "msg_1",
      "x-shopify-event-id": "msg_1",
      "x-shopify-hmac-sha256": "dVoBgT9qKdKGPlhhGXn4bkE0zYcnyC9FoIYoo2C332o=",
    },
  ],
  [
    "standard-webhooks",
    {
      "webhook-id": "msg_1",
      "webhook-timestamp": "1700000000",
      "webhook-signature": "v1,Ay2i72PT39J3NJCPfsb2G8pU4RktWdryJm4j1GPze3c=",
    },
  ],
  [
    "github",
    {
      "x-github-delivery": "msg_1",
      "x-hub-signature-256": "sha256=755a01813f6a29d2863e58611979f86e4134cd8727c82f45a08628a360b7df6a",
    },
  ],
  [
    "stripe",
    { "stripe-signature": "t=1700000000,v1=43744b3f418dd1e725a50b20ab05d22fe14428bdb3935c0f6e20bdc01f9786e9" },
  ],
])("%s signs as its sender does", (scheme, headers) => {
  expect(signatureOf({ scheme, secret: SECRET }, "msg_1", BODY, AT + 0.9)).toEqual(headers);
});

test("the general scheme gives the digests of test case 1 of RFC 4231", () => {
  const sign = { scheme: "hmac", header: "X-Sig", secret: "0b".repeat(20), secretEncoding: "hex" } as const;
  expect(signatureOf(sign, "", "Hi There", AT)).toEqual({
    "x-sig": "b0344c61d8db38535ca8afceaf0bf12b881dc200c9833da726e9376c2e32cff7",
  });
  expect(signatureOf({ ...sign, algorithm: "sha512" }, "", "Hi There", AT)["x-sig"]).toMatch(/^87aa7cdea5ef619d4ff0/);
});

test("the general scheme can describe a named one, and keys beside a name replace its values", () => {
  const slack = signatureOf({ scheme: "slack", secret: SECRET }, "", BODY, AT);
  const keys = { value: "v0=${digest}", text: "v0:${timestamp}:${body}", headers: { "x-ms": "${timestampMs}" } };
  expect(signatureOf({ scheme: "hmac", secret: SECRET, header: "x-sig", ...keys }, "", BODY, AT + 0.25)).toEqual({
    "x-sig": slack["x-slack-signature"],
    "x-ms": "1700000000250",
  });
  const renamed = signatureOf({ scheme: "slack", secret: SECRET, header: "x-sig" }, "", BODY, AT);
  expect(renamed).toEqual({ "x-sig": slack["x-slack-signature"], "x-slack-request-timestamp": "1700000000" });
});

test("only a signature with a time expires", () => {
  const lifetimes = (["paddle", "slack", "shopify"] as const).map((scheme) =>
    lifetimeOf({ scheme, secret: SECRET }, 300_000),
  );
  expect(lifetimes).toEqual([{ signatureValidMs: 4_000 }, { signatureValidMs: 299_000 }, {}]);
});

test.each(["whsec_ZmFrZS1mYWtl", "ZmFrZS1mYWtl"])(
  "Svix signs with %s like Standard Webhooks, in its own headers",
  (secret) => {
    const standard = signatureOf({ scheme: "standard-webhooks", secret: "fake-fake" }, "msg_1", "{}", 17);
    expect(signatureOf({ scheme: "svix", secret }, "msg_1", "{}", 17)).toEqual({
      "svix-id": "msg_1",
      "svix-timestamp": "17",
      "svix-signature": standard["webhook-signature"],
    });
  },
);
