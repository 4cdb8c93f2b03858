/**
 * Finds how a test signed a request, by trying to reproduce the recorded signature with the secrets that the test may
 * have used.
 */
import type { Headers } from "../../model/target/operation.ts";
import { SCHEMES, type Sign, signatureOf } from "../../model/target/signature.ts";

/** Signs a request, and returns the headers to replace. */
export type Signer = (headers: Headers, body: string) => Headers;

const SIGNATURE = /signature|hmac|-sig$/;
const STAMP = /\b1\d{9}(\d{3})?\b/;
const TEXTS = [...new Set(Object.values(SCHEMES).map((one) => ("text" in one ? one.text : "${body}")))];
const FORMS = [...TEXTS, "${timestamp}${body}"].flatMap((text) =>
  (["sha256", "sha1", "sha512"] as const).flatMap((algorithm) =>
    (["hex", "base64", "base64url"] as const).map((encoding) => ({ text, algorithm, encoding })),
  ),
);

export function signerOf(headers: Headers, body: string, secrets: readonly string[]): Signer | undefined {
  const all = Object.entries(headers);
  const stamped = all.filter(([name, value]) => (SIGNATURE.test(name) || /time/.test(name)) && STAMP.test(value));
  const [stamp = "", isInMs] = STAMP.exec(stamped[0]?.[1] ?? "") ?? [];
  const placeholder = isInMs ? "${timestampMs}" : "${timestamp}";
  const [idHeader = ""] = all.find(([name]) => /(webhook|svix|event|message|delivery)-id$/.test(name)) ?? [];
  for (const [header, value] of all.filter(([name]) => SIGNATURE.test(name)))
    for (const key of secrets.flatMap(keysOf))
      for (const form of FORMS) {
        const text = form.text.replace("${timestamp}", placeholder);
        const sign: Sign = { scheme: "hmac", header, ...key, ...form, text };
        const digest = signatureOf(sign, headers[idHeader] ?? "", body, Number(stamp) / (isInMs ? 1000 : 1))[header];
        if (digest === undefined || !value.includes(digest)) continue;
        const found = {
          ...sign,
          value: value.replace(digest, "${digest}").replace(STAMP, placeholder),
          headers: Object.fromEntries(stamped.map(([name, one]) => [name, one.replace(STAMP, placeholder)])),
        };
        return (own, payload) => signatureOf(found, own[idHeader] ?? "", payload, Date.now() / 1000);
      }
  return undefined;
}

function keysOf(secret: string): readonly Pick<Sign, "secret" | "secretEncoding">[] {
  const [, encoded] = /^(?:whsec_)?([\w+/]{16,}=*)$/.exec(secret) ?? [];
  return [{ secret }, ...(encoded ? [{ secret: encoded, secretEncoding: "base64" as const }] : [])];
}
