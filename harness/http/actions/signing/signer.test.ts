import { createHmac } from "node:crypto";
import { expect, test } from "vitest";
import { SENDER_SECRETS, SENDERS } from "../../../dev/testing/webhook-senders.ts";
import { freshSignature } from "./guessed-signs.ts";
import { signerOf } from "./signer.ts";

test.each(Object.entries(SENDERS))("each signature of %s is renewed for another body, id, and time", (_, headersOf) => {
  const recorded = headersOf("old", "msg_1", "1700000000");
  const copy = headersOf("old", "msg_2", "1700000000");
  const signed = { ...copy, ...signerOf(recorded, "old", ["wrong", ...SENDER_SECRETS])?.(copy, "${new}") };
  const [time = ""] = /\b(?!1700000000)\d{10}\b/.exec(Object.values(signed).join()) ?? [];
  expect(signed).toEqual(headersOf("${new}", "msg_2", time));
  expect(signerOf(recorded, "old", ["wrong"])).toBeUndefined();
});

test("a recording with an unknown secret gets both signatures of GitHub from the service's secret", () => {
  const digest = (hash: string) => `${hash}=${createHmac(hash, "own").update("new").digest("hex")}`;
  expect(freshSignature({ scheme: "github", secret: "own" }, SENDERS.GitHub("old", "1"), "new", {})).toEqual({
    "x-github-delivery": "1",
    "x-hub-signature": digest("sha1"),
    "x-hub-signature-256": digest("sha256"),
  });
});

test("a fresh signature keeps both ids of a recorded Shopify delivery", () => {
  const ids = { "x-shopify-webhook-id": "delivery-1", "x-shopify-event-id": "event-1" };
  expect(freshSignature({ scheme: "shopify", secret: "made-up" }, ids, "{}", {})).toMatchObject(ids);
});
