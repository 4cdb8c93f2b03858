/**
 * Guesses how the service wants a request signed, if the secret of its recording is unknown, as in a file from another
 * environment. Only sending the request shows which guess is right.
 */
import type { SavedStep } from "../../../model/target/journeys.ts";
import type { Headers } from "../../../model/target/operation.ts";
import { hmacOf, SCHEMES, type Scheme, type Sign, signatureOf } from "../../../model/target/signature.ts";
import { SIGNED_TIME } from "../../../model/text/dates.ts";
import { SEPARATORS, SIGNATURE_HEADER } from "./signer.ts";

export type Variables = Readonly<Record<string, string | undefined>>;

/** Matches the names of environment variables that may hold a signing secret. */
export const SIGNING_VARIABLE =
  /\b(?=[A-Z\d_]*(?:HOOK|SIGN|HMAC|ENDPOINT|CALLBACK|SHARED|SHOPIFY))[A-Z\d_]*(?:SECRET|KEY)[A-Z\d_]*\b/g;
const DIGEST = /(?<![\w+/])(?:([\da-f]{40,128})(?![\w+/=])|[\w+/]{27,86}={0,2})|\{\{[^{}]*\}\}$/;
const STAMP = new RegExp(String.raw`${SIGNED_TIME.source}|\{\{[^{}]*\}\}`);
const ALGORITHMS: Readonly<Record<number, Sign["algorithm"]>> = { 20: "sha1", 48: "sha384", 64: "sha512" };
const VARIABLES_MAX = 6;

export function isSigned(headers: Headers): boolean {
  return schemesOf(headers).length > 0;
}

/** One copy of the step for each combination of a scheme that fits the recorded headers and a secret of the service. */
export function signedSteps(step: SavedStep, recorded: Headers, variables: Variables): readonly SavedStep[] {
  return signaturesFor(recorded, variables).map((sign) => {
    const { header, headers: made } = hmacOf(sign);
    const kept = Object.entries(step.request.headers ?? {}).filter(
      ([one]) => one !== header && !made[one]?.includes("timestamp"),
    );
    return { ...step, request: { ...step.request, headers: Object.fromEntries(kept) }, sign };
  });
}

export function signaturesFor(recorded: Headers, variables: Variables): readonly Sign[] {
  const names = Object.keys(variables).filter((name) => variables[name]);
  const secrets = new Set([
    ...names.filter((name) => name.match(SIGNING_VARIABLE)),
    ...names.filter((name) => /SECRET/.test(name)),
  ]);
  return [...secrets]
    .slice(0, VARIABLES_MAX)
    .flatMap((name) => schemesOf(recorded).map((scheme) => ({ ...scheme, secret: `\${env:${name}}` })));
}

/**
 * Signs the body with the current time. Each message id in `headers` stays the same. A further signature in `headers`,
 * such as GitHub's older one, is renewed over the same text.
 */
export function freshSignature(sign: Sign, headers: Headers, body: string, variables: Variables): Headers {
  const secret = sign.secret.replace(/\$\{env:(\w+)\}/g, (_, name: string) => variables[name] ?? "");
  const idHeaders = Object.entries(hmacOf(sign).headers).flatMap(([name, value]) =>
    value === "${message}" ? name.toLowerCase() : [],
  );
  const ids = Object.fromEntries(Object.entries(headers).filter(([name]) => idHeaders.includes(name)));
  const [id, at] = [Object.values(ids)[0] ?? crypto.randomUUID(), Date.now() / 1000];
  const further = Object.entries(headers).flatMap(([name, value]) => ownSchemes({ [name]: value }).slice(0, 1));
  const forms = further.map(({ header, value, algorithm, encoding }) => ({ header, value, algorithm, encoding }));
  const signed = [...forms, {}].map((form) => signatureOf({ ...sign, ...form, secret }, id, body, at));
  return Object.assign({}, ...signed, ids);
}

function schemesOf(headers: Headers): readonly Omit<Sign, "secret">[] {
  const named = (Object.keys(SCHEMES) as Scheme[]).filter((scheme) => hmacOf({ scheme, secret: "" }).header in headers);
  return [...named.map((scheme) => ({ scheme })), ...ownSchemes(headers)];
}

/** Candidates for a custom HMAC scheme. The recorded header shows everything except which text is signed. */
function ownSchemes(headers: Headers): readonly Omit<Sign, "secret">[] {
  const all = Object.entries(headers);
  const [header, recorded = ""] = all.find(([name, text]) => SIGNATURE_HEADER.test(name) && DIGEST.test(text)) ?? [];
  if (header === undefined) return [];
  const [digest = "", hex] = DIGEST.exec(recorded) ?? [];
  const isComputed = digest.startsWith("{");
  const withTime = (text: string) => text.replace(STAMP, (_, ms) => (ms ? "${timestampMs}" : "${timestamp}"));
  const value = withTime(recorded.replace(digest, "${digest}"));
  const timed = all.flatMap(([name, text]) => (/time/.test(name) && STAMP.test(text) ? [[name, withTime(text)]] : []));
  const [time] = /\$\{timestamp\w*\}/.exec(`${value} ${timed}`) ?? [];
  const texts = [...(time ? SEPARATORS.map((between) => `${time}${between}\${body}`) : []), "${body}"];
  const algorithm = isComputed ? undefined : ALGORITHMS[Buffer.byteLength(digest, hex ? "hex" : "base64")];
  const shared = {
    scheme: "hmac",
    header,
    value,
    ...(algorithm && { algorithm }),
    ...(timed.length > 0 && { headers: Object.fromEntries(timed) }),
  } as const;
  const encodings = (["hex", "base64"] as const).filter((one) => isComputed || (one === "hex") === Boolean(hex));
  return encodings.flatMap((encoding) => texts.map((text) => ({ ...shared, text, encoding })));
}
