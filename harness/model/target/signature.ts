/**
 * Signs webhooks as their senders do. Every sender uses an HMAC, so a scheme such as `stripe` is only a set of HMAC
 * settings.
 */
import { createHmac } from "node:crypto";
import { z } from "zod";
import { filledIn, namesIn } from "../../core/placeholder.ts";
import type { Headers } from "./operation.ts";
import { headerName, headers, headerValue } from "./schema-text.ts";

const hmacSchema = z.strictObject({
  header: headerName.optional().describe("The header of the signature. `hmac` needs it"),
  value: headerValue
    .optional()
    .describe("The value of the signature header, such as `t=${timestamp},v1=${digest}`. Default: ${digest}"),
  text: z
    .string()
    .optional()
    .describe(
      "The text to sign. It can contain ${body}, ${message}, ${timestamp} in seconds, and ${timestampMs}. Default: ${body}",
    ),
  headers: headers.optional().describe("Further headers, such as one with `${timestamp}`"),
  algorithm: z.enum(["sha1", "sha256", "sha384", "sha512"]).optional().describe("The hash function. Default: `sha256`"),
  encoding: z.enum(["hex", "base64", "base64url"]).optional().describe("How the digest is written. Default: `hex`"),
  secretEncoding: z
    .enum(["utf8", "hex", "base64"])
    .optional()
    .describe("How the secret is written. Default: `utf8` (plain text)"),
  validMs: z
    .int()
    .min(2_000)
    .max(300_000)
    .optional()
    .describe("How long the service accepts a signed timestamp, if under five minutes. Default for `paddle`: 5 s"),
});

type Hmac = z.output<typeof hmacSchema>;

/** The known signature schemes. reports/measurements.md names the verifier that each was tested against. */
export const SCHEMES = {
  "standard-webhooks": {
    header: "webhook-signature",
    value: "v1,${digest}",
    text: "${message}.${timestamp}.${body}",
    headers: { "webhook-id": "${message}", "webhook-timestamp": "${timestamp}" },
    encoding: "base64",
  },
  svix: {
    header: "svix-signature",
    value: "v1,${digest}",
    text: "${message}.${timestamp}.${body}",
    headers: { "svix-id": "${message}", "svix-timestamp": "${timestamp}" },
    encoding: "base64",
    secretEncoding: "base64",
  },
  stripe: { header: "stripe-signature", value: "t=${timestamp},v1=${digest}", text: "${timestamp}.${body}" },
  github: { header: "x-hub-signature-256", value: "sha256=${digest}", headers: { "x-github-delivery": "${message}" } },
  // Shopify tells apps to find duplicates by the id of the event, or by that of its delivery to one subscription. A retry
  // repeats both (https://shopify.dev/docs/apps/build/webhooks/ignore-duplicates).
  shopify: {
    header: "x-shopify-hmac-sha256",
    headers: { "x-shopify-webhook-id": "${message}", "x-shopify-event-id": "${message}" },
    encoding: "base64",
  },
  razorpay: { header: "x-razorpay-signature", headers: { "x-razorpay-event-id": "${message}" } },
  paddle: {
    header: "paddle-signature",
    value: "ts=${timestamp};h1=${digest}",
    text: "${timestamp}:${body}",
    validMs: 5_000,
  },
  slack: {
    header: "x-slack-signature",
    value: "v0=${digest}",
    text: "v0:${timestamp}:${body}",
    headers: { "x-slack-request-timestamp": "${timestamp}" },
  },
  hmac: {},
} as const satisfies Readonly<Record<string, Hmac>>;

export type Scheme = keyof typeof SCHEMES;

export const signSchema = z.strictObject({
  scheme: z
    .enum(Object.keys(SCHEMES) as [Scheme, ...Scheme[]])
    .describe("The provider's signature format, or `hmac` for your own. The other `sign` keys override its defaults"),
  secret: z
    .string()
    .min(1)
    .describe(
      "The signing secret, which appears in no output. `svix` needs base64. For `standard-webhooks`, write `whsec_` and then base64. Without that prefix, Idemproof tries both base64 and plain text",
    ),
  ...hmacSchema.shape,
});

export type Sign = z.output<typeof signSchema>;

/** Resolves the HMAC settings. Values in `sign` override those of its scheme, which override the defaults. */
export function hmacOf(sign: Sign) {
  const named: Hmac = SCHEMES[sign.scheme];
  const isPrefixed = ["standard-webhooks", "svix"].includes(sign.scheme) && sign.secret.startsWith("whsec_");
  const isDecoded = isPrefixed && sign.secretEncoding !== "utf8";
  return {
    header: sign.header ?? named.header ?? "",
    value: sign.value ?? named.value ?? "${digest}",
    text: sign.text ?? named.text ?? "${body}",
    headers: { ...named.headers, ...sign.headers },
    algorithm: sign.algorithm ?? "sha256",
    encoding: sign.encoding ?? named.encoding ?? "hex",
    secret: isDecoded ? sign.secret.slice("whsec_".length) : sign.secret,
    secretEncoding: sign.secretEncoding ?? named.secretEncoding ?? (isDecoded ? "base64" : "utf8"),
    validMs: sign.validMs ?? named.validMs,
  };
}

/** Computes the signature headers of a message. `at` is the signing time, as a Unix time in seconds. */
export function signatureOf(sign: Sign, id: string, body: string, at: number): Headers {
  const { header, value, text, headers, algorithm, encoding, secret, secretEncoding } = hmacOf(sign);
  const values = { message: id, timestamp: String(Math.floor(at)), timestampMs: String(Math.round(at * 1000)) };
  const hmac = createHmac(algorithm, Buffer.from(secret, secretEncoding));
  const digest = hmac.update(filledIn(text, { ...values, body })).digest(encoding);
  const all = Object.entries({ ...headers, [header]: value });
  return Object.fromEntries(all.map(([name, one]) => [name.toLowerCase(), filledIn(one, { ...values, digest })]));
}

/**
 * How long a receiver must accept a fresh signature that has a timestamp. `usualMs` applies unless the scheme sets a
 * shorter time.
 */
export function lifetimeOf(sign: Sign, usualMs: number): { readonly signatureValidMs?: number } {
  const { value, text, headers, validMs = usualMs } = hmacOf(sign);
  const isTimed = namesIn([value, text, ...Object.values(headers)].join(" ")).some((name) => /^timestamp/.test(name));
  // Subtracts one second, because a timestamp is rounded down to whole seconds.
  return isTimed ? { signatureValidMs: validMs - 1000 } : {};
}
