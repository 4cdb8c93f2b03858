/**
 * Signs a JWT for a service that only verifies tokens from another service. This works because `init` chooses the
 * service's secret.
 */
import type { Written } from "../../http/samples/sample.ts";
import { TEST_SECRET, TEST_USER_ID } from "../../http/samples/test-values.ts";
import { encodedPart, signedJwt } from "../../model/text/jwt.ts";
import type { Project } from "../project/project.ts";
import { testSecretOf, upperName } from "../project/settings/env-values.ts";
import { readVariables } from "../project/settings/read-variables.ts";
import type { Variable } from "../project/settings/variables.ts";

export interface OwnToken {
  /** The variables that hold the signing secret. */
  readonly env: Written;
  /** The value of the header `authorization`. */
  readonly value: string;
}

const LIBRARY = /jwt|jose|jsonwebtoken/i;
const SIGNS = /JWT\w*_(SECRET|KEY)|TOKEN_SECRET|AUTH_SECRET|^SECRET(_KEY)?$/;
/** The expiry time of the tokens: 1 January 2100, as a Unix timestamp. */
const EXPIRES_AT_SECONDS = 4_102_444_800;

/**
 * Returns tokens to try. `env` holds the variables of `start`, and `proposed` the values that `init` chose. Never signs
 * with a secret of the user.
 */
export function ownTokens({ files, stack }: Project, env: Written, proposed: readonly Variable[]): readonly OwnToken[] {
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
  const head = encodedPart({ alg: "HS256", typ: "JWT" });
  const fixed = { ...partiesIn(env), exp: EXPIRES_AT_SECONDS };
  return users.map((user) => ({
    env: secrets,
    value: `Bearer ${signedJwt(head, { ...claimsOf(user), ...fixed }, "256", secret)}`,
  }));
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
