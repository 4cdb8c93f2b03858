/** Finds how a webhook was signed, so that a script can sign its own copies. */
import { createHmac } from "node:crypto";
import { wholeBodyOf } from "../../../actions/request/exact-request.ts";
import { asLiteral, type ScriptRequest } from "../../../model/run/script-plan.ts";
import type { HttpRequest } from "../../../model/target/operation.ts";

type Signature = Required<Pick<ScriptRequest, "headers" | "hmac">>;

const SCHEMES = ["sha256", "sha512", "sha1"].flatMap((hash) =>
  ["", "{{now}}.", "v0:{{now}}:"].flatMap((prefix) =>
    (["hex", "base64"] as const).map((encoding) => ({ hash, prefix, encoding })),
  ),
);

/** Tries each key with the usual schemes. `headers` has those with the signature or its time. */
export function signatureOf(request: HttpRequest, keys: readonly string[]): Signature | undefined {
  const headers = Object.entries(request.headers).filter(([name]) => /sign|hmac|timestamp/.test(name));
  if (headers.length === 0) return undefined;
  const [all, body] = [headers.map(([, value]) => value).join(" "), wholeBodyOf(request)];
  const [time = "{{now}}"] = /\b\d{10}\b/.exec(all) ?? [];
  for (const key of keys)
    for (const hmac of SCHEMES) {
      const signature = createHmac(hmac.hash, key)
        .update(hmac.prefix.replace("{{now}}", time) + body)
        .digest(hmac.encoding);
      if (!all.includes(signature)) continue;
      const template = (value: string) => asLiteral(value).replace(signature, "{{signature}}").replace(time, "{{now}}");
      return { hmac, headers: Object.fromEntries(headers.map(([name, value]) => [name, template(value)])) };
    }
  return undefined;
}
