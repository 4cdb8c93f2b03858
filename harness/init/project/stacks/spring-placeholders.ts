/**
 * Proposes values for Spring Boot placeholders such as `${jwt.secret}`. The application does not start if one has no
 * value.
 */

import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import type { ProjectFiles } from "../../../service/source/project-files.ts";
import { ANY_TEXT, testSecretOf } from "../settings/env-values.ts";
import { requiredValue } from "../settings/required-value.ts";
import type { Variable } from "../settings/variables.ts";
import { type SpringSettings, variableOf } from "./spring-settings.ts";

const WITHOUT_DEFAULT = /\$\{([\w.-]+)\}/g;
/** The JVM, Spring, or the build provides these. */
const PROVIDED =
  /^(spring|server|random|local|java|os|project|git)\.|^user\.(home|dir|name)$|^(file|line|path)\.separator$|^(PID|HOSTNAME)$/;
const IN_CODE = /^[^/*\n]*@(?:Value|Scheduled|\w+Listener|FeignClient)\(.*(?:\n[^@\n]*$)?/gm;
const DECODES = /Decoders\.BASE64|Base64\.get\w*Decoder/;
/** The key length that the JWT algorithm HS512 requires. */
const KEY_BYTES = 64;

/** Fills only placeholders whose name shows the type of value. Other variables get their values as in any project. */
export function placeholderValues(files: ProjectFiles, settings: SpringSettings): Record<string, string> {
  const names = placeholdersIn(files, settings).map(({ name }) => name);
  const signing = files.sources.filter(({ text }) => /jsonwebtoken|nimbusds|auth0\.jwt/.test(text));
  const isEncoded = signing.some(({ text }) => DECODES.test(text));
  const key = testSecretOf(signing.some(({ text }) => /HS512|HMAC512/.test(text)) ? KEY_BYTES : 0);
  const secret = isEncoded ? Buffer.from(key).toString("base64") : key;
  const pairs = names.flatMap((name) => {
    const variable = variableOf(name);
    // Set expiry times to 3600000. That is an hour in milliseconds, and also works if the unit is seconds.
    if (/(EXPIR|VALIDITY)[A-Z]*(_(IN|TIME|MS|MILLIS))*$/.test(variable)) return [[variable, "3600000"]];
    const signs = /JWT\w*(SECRET|KEY)$|TOKEN_SECRET$|^SECRET_KEY$/.test(variable) && !/PUBLIC|PRIVATE/.test(variable);
    return signs && (secret !== TEST_SECRET || variable !== name) ? [[variable, secret]] : [];
  });
  return Object.fromEntries(pairs);
}

/** A value for each placeholder without a default. One in a property that `env` overrides needs none. */
export function requiredPlaceholders(
  files: ProjectFiles,
  settings: SpringSettings,
  env: object,
  libraries: string,
): readonly Variable[] {
  const needed = placeholdersIn(files, settings).filter(
    ({ name, property }) =>
      ![name, property].some((one) => variableOf(one) in env) &&
      !process.env[variableOf(name)] &&
      !/^(logging|info)\./.test(property),
  );
  const variables = needed.map(({ name, property }) => {
    const ofProperty = property === name ? undefined : requiredValue(variableOf(property), files, { libraries });
    const ofType = valueOfType(property, files) ?? (ofProperty === ANY_TEXT ? undefined : ofProperty);
    const value = requiredValue(variableOf(name), files, { libraries }, ofType);
    return { name: variableOf(name), value, why: "its placeholder has no default", isGuessed: true };
  });
  return [...new Map(variables.map((one) => [one.name, one])).values()];
}

/** `property` holds the placeholder. For one in the code, it is the placeholder's own name. */
function placeholdersIn({ sources }: ProjectFiles, { all, get }: SpringSettings) {
  const namesIn = (text: string) => [...text.matchAll(WITHOUT_DEFAULT)].map(([, name = ""]) => name);
  const winning = new Map(all.map(({ name, value }) => [name, value]));
  const inCode = sources.flatMap(({ text }) => text.match(IN_CODE) ?? []).flatMap(namesIn);
  return [
    ...[...winning].flatMap(([property, value]) => namesIn(value).map((name) => ({ name, property }))),
    ...inCode.map((name) => ({ name, property: name })),
  ].filter(({ name }) => get(name) === undefined && !PROVIDED.test(name));
}

/** Looks at the field with `@Value`, or else at a field with the property's last name, as in `@ConfigurationProperties`. */
function valueOfType(property: string, { sources }: ProjectFiles): string | undefined {
  const field = property.replace(/.*\./, "").replaceAll(/\W/g, "");
  const declarations = [
    `\\{${property.replaceAll(/\W/g, ".")}\\}"\\)[^;,)=]*`,
    `private \\w+ ${field}\\b|va[lr] ${field}: \\w+`,
  ];
  const [declared = ""] = declarations.flatMap((one) =>
    sources.flatMap(({ text }) => new RegExp(one, "i").exec(text)?.[0] ?? []),
  );
  if (/\s[bB]oolean\b/.test(declared)) return "false";
  return /\s(int|long|double|float|Int|Integer|Long|Double|BigDecimal|Duration)\b/.test(declared) ? "10" : undefined;
}
