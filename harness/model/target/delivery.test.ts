import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { signatureOf } from "./delivery.ts";

const hmac = (key: string | Buffer, text: string, encoding: "hex" | "base64") =>
  createHmac("sha256", key).update(text).digest(encoding);

test("a Standard Webhooks secret with its prefix is base64", () => {
  const secret = `whsec_${Buffer.from("a shared secret").toString("base64")}`;
  const headers = signatureOf({ scheme: "standard-webhooks", secret }, "msg_1", "{}", 1_700_000_000);
  expect(headers).toEqual({
    "webhook-id": "msg_1",
    "webhook-timestamp": "1700000000",
    "webhook-signature": `v1,${hmac("a shared secret", "msg_1.1700000000.{}", "base64")}`,
  });
});

test("Stripe signs the time and the body, GitHub only the body", () => {
  const secret = "a shared secret";
  expect(signatureOf({ scheme: "stripe", secret }, "evt_1", "{}", 1_700_000_000)).toEqual({
    "stripe-signature": `t=1700000000,v1=${hmac(secret, "1700000000.{}", "hex")}`,
  });
  expect(signatureOf({ scheme: "github", secret }, "1", "{}", 1_700_000_000)).toEqual({
    "x-github-delivery": "1",
    "x-hub-signature-256": `sha256=${hmac(secret, "{}", "hex")}`,
  });
});
