/**
 * Signs a JWT for a service that only verifies tokens from another service. This works because `init` chooses the
 * service's secret.
 */
import { isMap } from "../../core/json.ts";
import { isCredentialHeader } from "../../http/samples/key-place.ts";
import type { Sample, Written } from "../../http/samples/sample.ts";
import { TEST_SECRET, TEST_USER_ID } from "../../http/samples/test-values.ts";
import { SECRET_SHAPE } from "../../model/target/message-secrets.ts";
import { decodedPart, encodedPart, JWT, signedJwt } from "../../model/text/jwt.ts";
import type { Project } from "../project/project.ts";
import { namesSecret, testSecretOf, upperName } from "../project/settings/env-values.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import type { Variable } from "../project/settings/variables.ts";

export interface OwnToken {
  /** The variables that hold the signing secret. */
  readonly env: Written;
  readonly header: string;
  readonly value: string;
  readonly hasRecordedClaims: boolean;
}

const LIBRARY = /jwt|jose|jsonwebtoken/i;
const SIGNS = /JWT\w*_(SECRET|KEY)|TOKEN_SECRET|AUTH_SECRET|^SECRET(_KEY)?$/;
const SCHEME_AND_JWT = new RegExp(`^((?:[A-Za-z]+ )?)${JWT.source}$`);
/** Matches claims that may be credentials themselves. */
const OF_A_SESSION = /SESSION|^(JTI|NONCE)$/;
/** The expiry time of the tokens: 1 January 2100, as a Unix timestamp. */
const EXPIRES_AT_SECONDS = 4_102_444_800;

/**
 * Returns tokens to try. `env` holds the variables of `start`, and `proposed` the values that `init` chose. Never signs
 * with a secret of the user. The claims of the last token in `recorded` come first, because they have the roles that
 * the requests need.
 */
export function ownTokens(
  { files, stack }: Project,
  env: Written,
  proposed: readonly Variable[],
  recorded: readonly Sample[] = [],
): readonly OwnToken[] {
  const known = [...readVariables(files), ...proposed].map(({ name }) => name);
  const names = [...new Set(known)].filter((name) => SIGNS.test(name) && !/PUBLIC|PRIVATE|PATH|FILE/.test(name));
  const lengthOf = (name: string): number => String(env[name] ?? "").length;
  const isLengthened = (name: string): boolean =>
    lengthOf(name) > TEST_SECRET.length && env[name] === testSecretOf(lengthOf(name));
  const isOurs = (name: string): boolean =>
    isLengthened(name) || env[name] === proposed.find((one) => one.name === name)?.value;
  if (names.length === 0 || !names.every(isOurs)) return [];
  const secret = testSecretOf(Math.max(0, ...names.filter(isLengthened).map(lengthOf)));
  const secrets = Object.fromEntries(names.map((name) => [name, secret]));
  const users = LIBRARY.test(stack?.libraries ?? "") ? [TEST_USER_ID, 1] : [];
  const madeUp = users.map((user) => ({
    header: "authorization",
    scheme: "Bearer ",
    bits: "256",
    claims: claimsOf(user),
  }));
  const ofUser = recorded.flatMap(tokensIn).slice(-1);
  const fixed = { ...partiesIn(env), exp: EXPIRES_AT_SECONDS };
  return [...ofUser, ...madeUp].map(({ header, scheme, bits, claims }, index) => ({
    env: secrets,
    header,
    value: scheme + signedJwt(encodedPart({ alg: `HS${bits}`, typ: "JWT" }), { ...claims, ...fixed }, bits, secret),
    hasRecordedClaims: index < ofUser.length,
  }));
}

function tokensIn({ headers }: Sample) {
  return Object.entries(headers).flatMap(([header, value]) => {
    const [, scheme = "", ...parts] = (isCredentialHeader(header) && SCHEME_AND_JWT.exec(value)) || [];
    const [head, claims] = parts.map(decodedPart);
    if (!isMap(head) || !isMap(claims)) return [];
    const [, bits = "256"] = /^HS(384|512)$/.exec(String(head["alg"])) ?? [];
    return [{ header, scheme, bits, claims: withoutCredentials(claims) }];
  });
}

/** Replaces secret claims. The token is written to the target file, where anyone can decode it. */
function withoutCredentials(claims: Written): Written {
  const hidden = (name: string, value: unknown, isSecret: boolean): unknown => {
    const upper = upperName(name);
    const isNamed = namesSecret(upper) && !/^(AUTHORIT|AUTH_TIME$|TOKEN_(USE|VERSION)$)/.test(upper);
    const hides = isSecret || isNamed || OF_A_SESSION.test(upper);
    if (Array.isArray(value)) return value.map((one) => hidden("", one, hides));
    if (isMap(value))
      return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, hidden(key, one, hides)]));
    if (typeof value === "number") return hides ? 1 : value;
    return typeof value === "string" && (hides || value.search(SECRET_SHAPE) >= 0) ? TEST_USER_ID : value;
  };
  return hidden("", claims, false) as Written;
}

/**
 * Takes the issuer and audience claims from the service's variables, which `init` may have changed. The service checks
 * that they match.
 */
function partiesIn(env: Written): Written {
  const claims = Object.entries(env).flatMap(([name, value]) => {
    const [, party] = /^(?:(?:JWT|TOKEN|AUTH)\w*_)?(ISS|AUD)(?:UER|IENCE)?$/.exec(upperName(name)) ?? [];
    return party === undefined || String(value).includes("${") ? [] : [[party.toLowerCase(), value]];
  });
  return Object.fromEntries(claims);
}

/** Puts the user id into all common claims, because services read different ones. */
function claimsOf(user: string | number): Written {
  const ids = { sub: String(user), id: user, userId: user, user_id: user };
  return { ...ids, email: "alice@example.com" };
}
