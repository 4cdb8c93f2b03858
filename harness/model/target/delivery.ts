/**
 * Webhooks that a target receives. Senders deliver them at least once, so a delivery is an operation whose key is the id of
 * its message.
 */
import { createHmac } from "node:crypto";
import { z } from "zod";
import type { Attempt, Headers } from "./operation.ts";

/** Any 2xx acknowledges a webhook. */
export const ACKNOWLEDGED: readonly number[] = [200, 201, 202, 203, 204, 205, 206, 207, 208, 226];

/** Is it a message that no receiver can ever process? */
export function isPoison({ attempt: { payload, condition } }: { readonly attempt: Attempt }): boolean {
  return payload.kind === "invalid" && condition === "fails";
}

/** Does it deliver an event that the target file lists only for another endpoint? */
export function isForOtherEndpoint({ payload }: Attempt): boolean {
  return payload.kind === "invalid" && payload.eventOf !== undefined;
}

export const signSchema = z.strictObject({
  scheme: z
    .enum(["standard-webhooks", "stripe", "github"])
    .describe("How the sender signs: by the Standard Webhooks specification, or as Stripe or GitHub do"),
  secret: z
    .string()
    .min(1)
    .describe(
      "The secret that sender and receiver share. It appears in no output. For `standard-webhooks` it is base64 after `whsec_`; without that prefix it is base64 or plain text, whichever the receiver accepts",
    ),
});

export type Sign = z.output<typeof signSchema>;

/** The same `sign` with its secret marked as base64. Null: the secret has only one reading. */
export function asBase64({ scheme, secret }: Sign): Sign | null {
  const isAmbiguous = scheme === "standard-webhooks" && BASE64.test(secret.trim());
  return isAmbiguous ? { scheme, secret: `whsec_${secret.trim()}` } : null;
}

const BASE64 = /^[A-Za-z0-9+/]{2,}={0,2}$/;

/** The headers that prove who sent the message. `at`: when it was signed, in seconds since 1970. */
export function signatureOf({ scheme, secret }: Sign, id: string, body: string, at: number): Headers {
  switch (scheme) {
    case "standard-webhooks": {
      const key = secret.startsWith("whsec_") ? Buffer.from(secret.slice("whsec_".length), "base64") : secret;
      const signature = createHmac("sha256", key).update(`${id}.${at}.${body}`).digest("base64");
      return { "webhook-id": id, "webhook-timestamp": String(at), "webhook-signature": `v1,${signature}` };
    }
    case "stripe": {
      const signature = createHmac("sha256", secret).update(`${at}.${body}`).digest("hex");
      return { "stripe-signature": `t=${at},v1=${signature}` };
    }
    case "github": {
      const signature = createHmac("sha256", secret).update(body).digest("hex");
      return { "x-github-delivery": id, "x-hub-signature-256": `sha256=${signature}` };
    }
  }
}

/** When a webhook was signed, in seconds since 1970. Null: its headers name no time. */
export function signingTimeOf(headers: Headers): number | null {
  const text = headers["webhook-timestamp"] ?? /^t=(\d+)/.exec(headers["stripe-signature"] ?? "")?.[1];
  return text === undefined ? null : Number(text);
}
