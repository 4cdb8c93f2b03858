/** The headers with which three senders sign a webhook, written without the signer that they test. */
import { createHmac } from "node:crypto";

const KEY = Buffer.from("the key of a standard webhook");
export const SENDER_SECRETS = ["secret-hub", "secret-old", "secret-new", `whsec_${KEY.toString("base64")}`];

const mac = (key: string | Buffer, text: string, hash = "sha256") => createHmac(hash, key).update(text);

export const SENDERS = {
  GitHub: (body: string, id: string) => ({
    "x-github-delivery": id,
    "x-hub-signature": `sha1=${mac("secret-hub", body, "sha1").digest("hex")}`,
    "x-hub-signature-256": `sha256=${mac("secret-hub", body).digest("hex")}`,
  }),
  Stripe: (body: string, _id: string, time: string) => ({
    "stripe-signature": `t=${time},${["secret-old", "secret-new"].map((key) => `v1=${mac(key, `${time}.${body}`).digest("hex")}`)}`,
  }),
  Standard: (body: string, id: string, time: string) => ({
    "webhook-id": id,
    "webhook-timestamp": time,
    "webhook-signature": `v1,${mac(KEY, `${id}.${time}.${body}`).digest("base64")}`,
  }),
};
