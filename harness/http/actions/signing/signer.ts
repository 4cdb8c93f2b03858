/**
 * Finds how a test signed a request, by trying to reproduce each recorded signature with the secrets that the test may
 * have used. A request can have several: GitHub signs with two hashes, and Stripe with two secrets while it rotates them.
 */
import { createHmac } from "node:crypto";
import { filledIn } from "../../../core/placeholder.ts";
import type { Headers } from "../../../model/target/operation.ts";
import { SIGNED_TIME } from "../../../model/text/dates.ts";

/** An HMAC of `prefix` and the body. */
interface Signature {
  readonly secret: string;
  /** True if the key is the secret's base64 text after an optional `whsec_`, as in Standard Webhooks. */
  readonly isKeyEncoded: boolean;
  readonly hash: string;
  /** It can hold `${timestamp}`, `${timestampMs}`, and `${message}`, which is the value of `idHeader`. */
  readonly prefix: string;
  readonly idHeader: string;
  readonly encoding: (typeof ENCODINGS)[number];
}

export interface Signer {
  /** Signs a request with the current time, and returns the headers to replace. */
  (headers: Headers, body: string): Headers;
  readonly signatures: readonly Signature[];
  /** The templates of those headers. `${signature0}` stands for the first signature. */
  readonly headers: Headers;
}

export const SIGNATURE_HEADER = /signature(?!.*(time|method|version|alg))|hmac|-sig$/;
/** What senders put between the time and the body. */
export const SEPARATORS = [".", ":", "", "\n"];
const ID_HEADER = /(webhook|svix|event|message|delivery)-id$/;
/** The shortest digest is that of SHA-1 in base64. */
const DIGEST = /[\w+/-]{27}/;
const HASHES = ["sha256", "sha1", "sha512", "sha384"];
const ENCODINGS = ["hex", "base64", "base64url"] as const;

export function signerOf(recorded: Headers, body: string, secrets: readonly string[]): Signer | undefined {
  const all = Object.entries(recorded);
  const isStamped = (name: string, value: string): boolean => /time/.test(name) && SIGNED_TIME.test(value);
  let templates = all.filter(([name, value]) => SIGNATURE_HEADER.test(name) || isStamped(name, value));
  const stamps = new Set(templates.flatMap(([, value]) => SIGNED_TIME.exec(value)?.[0] ?? []));
  const signatures: Signature[] = [];
  for (const { stamp, ...form } of formsOf(recorded, [...stamps], secrets)) {
    if (!templates.some(([, value]) => DIGEST.test(value))) break;
    const digest = digestOf(form, recorded, body, { timestamp: stamp, timestampMs: stamp });
    const encoding = ENCODINGS.find((one) => templates.some(([, value]) => value.includes(digest.toString(one))));
    if (encoding === undefined) continue;
    const placeholder = `\${signature${signatures.push({ ...form, encoding }) - 1}}`;
    templates = templates.map(([name, value]) => [name, value.replaceAll(digest.toString(encoding), placeholder)]);
  }
  if (signatures.length === 0) return undefined;
  templates = templates.map(([name, value]) => [name, value.replace(SIGNED_TIME, timePlaceholder)]);
  const sign = (headers: Headers, payload: string): Headers => {
    const timestampMs = String(Date.now());
    const values: Record<string, string> = { timestampMs, timestamp: timestampMs.slice(0, -3) };
    for (const [at, one] of signatures.entries())
      values[`signature${at}`] = digestOf(one, headers, payload, values).toString(one.encoding);
    return Object.fromEntries(templates.map(([name, value]) => [name, filledIn(value, values)]));
  };
  return Object.assign(sign, { signatures, headers: Object.fromEntries(templates) });
}

function* formsOf(headers: Headers, stamps: readonly string[], secrets: readonly string[]) {
  const idHeaders = Object.keys(headers).filter((name) => ID_HEADER.test(name));
  const timed = stamps.flatMap((stamp) => {
    const time = timePlaceholder(stamp);
    return [
      ...[...SEPARATORS.map((one) => time + one), `v0:${time}:`].map((prefix) => ({ stamp, prefix, idHeader: "" })),
      ...idHeaders.map((idHeader) => ({ stamp, prefix: `\${message}.${time}.`, idHeader })),
    ];
  });
  for (const secret of new Set(secrets))
    for (const isKeyEncoded of /^[\w+/]{16,}=*$/.test(secret) ? [false, true] : [false])
      for (const text of [{ stamp: "", prefix: "", idHeader: "" }, ...timed])
        for (const hash of HASHES) yield { secret, isKeyEncoded, hash, ...text };
}

function timePlaceholder(stamp: string): string {
  return stamp.length > 10 ? "${timestampMs}" : "${timestamp}";
}

function digestOf(form: Omit<Signature, "encoding">, headers: Headers, body: string, times: Headers): Buffer {
  const { secret, isKeyEncoded, hash, prefix, idHeader } = form;
  return createHmac(hash, isKeyEncoded ? Buffer.from(secret.replace(/^whsec_/, ""), "base64") : secret)
    .update(filledIn(prefix, { ...times, message: headers[idHeader] ?? "" }))
    .update(body)
    .digest();
}
