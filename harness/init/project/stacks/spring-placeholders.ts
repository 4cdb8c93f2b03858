/** A Spring Boot application does not start if a placeholder such as `${jwt.secret}` has no value. */

import type { ProjectFiles } from "../../../detect/source/project-files.ts";
import { TEST_SECRET } from "../../../detect/test-values.ts";
import { testSecretOf } from "../settings/env-values.ts";
import { type SpringSettings, variableOf } from "./spring-settings.ts";

const WITHOUT_DEFAULT = /\$\{([\w.-]+)\}/g;
const DECODES = /Decoders\.BASE64|Base64\.get\w*Decoder/;
/** HS512 needs a key of this length. */
const KEY_BYTES = 64;

/** Only values whose type the name shows. Other variables get theirs as in any project. */
export function placeholderValues({ sources }: ProjectFiles, { all, get }: SpringSettings): Record<string, string> {
  const inCode = sources.flatMap(({ text }) => text.match(/^[^/*\n]*@Value\(.*/gm) ?? []);
  const names = [...all.map(({ value }) => value), ...inCode]
    .flatMap((text) => [...text.matchAll(WITHOUT_DEFAULT)].map(([, name = ""]) => name))
    .filter((name) => get(name) === undefined && !/^(spring|server|random)\./.test(name));
  const signing = sources.filter(({ text }) => /jsonwebtoken|nimbusds|auth0\.jwt/.test(text));
  const isEncoded = signing.some(({ text }) => DECODES.test(text));
  const key = testSecretOf(signing.some(({ text }) => /HS512|HMAC512/.test(text)) ? KEY_BYTES : 0);
  const secret = isEncoded ? Buffer.from(key).toString("base64") : key;
  const pairs = names.flatMap((name) => {
    const variable = variableOf(name);
    // An hour in milliseconds, which also serves as seconds.
    if (/(EXPIR|VALIDITY)[A-Z]*(_(IN|TIME|MS|MILLIS))*$/.test(variable)) return [[variable, "3600000"]];
    const signs = /JWT\w*(SECRET|KEY)$|TOKEN_SECRET$|^SECRET_KEY$/.test(variable) && !/PUBLIC|PRIVATE/.test(variable);
    return signs && (secret !== TEST_SECRET || variable !== name) ? [[variable, secret]] : [];
  });
  return Object.fromEntries(pairs);
}
