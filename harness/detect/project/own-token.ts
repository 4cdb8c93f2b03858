/** Many services only verify a token that another service has issued. `init` chooses their secret, so it can sign one. */
import { createHmac } from "node:crypto";
import type { Written } from "../sample.ts";
import { TEST_SECRET } from "./env-values.ts";
import type { Project } from "./project.ts";
import { readVariables } from "./read-variables.ts";
import type { Variable } from "./variables.ts";

export interface OwnToken {
  /** The variables with the secret that has signed it. */
  readonly env: Written;
  readonly authorization: string;
}

export const TEST_USER_ID = "11111111-1111-4111-8111-111111111111";
const LIBRARY = /jwt|jose|jsonwebtoken/i;
const SIGNS = /JWT\w*_(SECRET|KEY)|TOKEN_SECRET|AUTH_SECRET|^SECRET(_KEY)?$/;
/** The first second of 2100. */
const EXPIRES_AT_SECONDS = 4_102_444_800;

/** `env`: that of the start. `proposed`: the values that `init` chose. A secret of the user never signs a token. */
export function ownTokens({ files, stack }: Project, env: Written, proposed: readonly Variable[]): readonly OwnToken[] {
  const known = [...readVariables(files), ...proposed].map(({ name }) => name);
  const names = [...new Set(known)].filter((name) => SIGNS.test(name) && !/PUBLIC|PRIVATE|PATH|FILE/.test(name));
  const isOurs = (name: string): boolean => env[name] === proposed.find((one) => one.name === name)?.value;
  if (!LIBRARY.test(stack?.libraries ?? "") || names.length === 0 || !names.every(isOurs)) return [];
  const secrets = Object.fromEntries(names.map((name) => [name, TEST_SECRET]));
  return [TEST_USER_ID, 1].map((user) => ({ env: secrets, authorization: `Bearer ${signed(claimsOf(user))}` }));
}

/** Services differ in the claim from which they take the user. */
function claimsOf(user: string | number): Written {
  const ids = { sub: String(user), id: user, userId: user, user_id: user };
  return { ...ids, email: "alice@example.com", exp: EXPIRES_AT_SECONDS };
}

/** RFC 7519, with HS256. */
function signed(claims: Written): string {
  const parts = [{ alg: "HS256", typ: "JWT" }, claims].map((one) =>
    Buffer.from(JSON.stringify(one)).toString("base64url"),
  );
  return [...parts, createHmac("sha256", TEST_SECRET).update(parts.join(".")).digest("base64url")].join(".");
}
