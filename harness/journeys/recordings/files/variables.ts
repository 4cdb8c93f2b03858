/**
 * Expands `{{name}}` variables in Postman collections and `.http` files. A variable whose value comes from a response
 * stays unexpanded.
 */

import { randomInt, randomUUID } from "node:crypto";
import { parseJson } from "../../../core/json.ts";
import { withoutComments } from "../../../core/payload-text.ts";
import { isSecretField, isSecretName } from "../../../model/text/secret-names.ts";

export type Variables = Readonly<Record<string, string>>;

export const VARIABLE = /\{\{([^{}]+)\}\}/g;
/** Limits the recursion, because variables may refer to each other in a cycle. */
const DEPTH_MAX = 5;
const TEXT_CHARACTERS_MAX = 1_000_000;

/** `live` names the variables that scripts set. They stay unexpanded. */
export function filled(text: string, variables: Variables, live: ReadonlySet<string>, depth = 0): string {
  let room = TEXT_CHARACTERS_MAX;
  return text.replaceAll(VARIABLE, (_, written: string) => {
    const name = written.trim();
    const own = Object.hasOwn(variables, name) && !live.has(name) ? variables[name] : undefined;
    if (!own || depth === DEPTH_MAX || room < 0) return dynamicValue(name) ?? `{{${name.replaceAll(/\s+/g, "_")}}}`;
    const value = filled(own, variables, live, depth + 1);
    room -= value.length;
    return value;
  });
}

/** Converts a body to valid JSON. Postman and `.http` files allow comments and unquoted variables in it. */
export function asJson(body: string): string {
  if (!/^\s*([[{]|\/[/*])/.test(body) || parseJson(body) !== undefined) return body;
  const quoted = withoutComments(body).replaceAll(/"(?:[^"\\]|\\.)*"|\{\{[^{}"]+\}\}|,(?=\s*[\]}])/g, (part) =>
    part === "," ? "" : part.startsWith('"') ? part : `"${part}"`,
  );
  return parseJson(quoted) === undefined ? body : quoted;
}

/** Builds a GraphQL request body. The variables are inserted as text, so that large numbers keep all their digits. */
export function graphqlJson(query: string, variables: string): string {
  const json = asJson(variables);
  return `{"query":${JSON.stringify(query)}${parseJson(json) === undefined ? "" : `,"variables":${json}`}}`;
}

export function secretsAmong(variables: Variables): readonly string[] {
  return Object.entries(variables).flatMap(([name, value]) =>
    (isSecretName(name, false) || isSecretField(name)) && !/idempot/i.test(name) ? value : [],
  );
}

/**
 * Generates the value of a dynamic variable. Returns undefined for other names, and for those that read the user's
 * machine, such as `$processEnv`.
 */
function dynamicValue(expression: string): string | undefined {
  const [, name, rest = ""] = /^\$([\w.]+)(.*)/.exec(expression) ?? [];
  if (name === undefined) return undefined;
  const [from = 1, to = 1000] = rest.match(/\d{1,9}/g)?.map(Number) ?? [];
  const word = `test${randomInt(100_000, 1_000_000)}`;
  const kinds: readonly (readonly [RegExp, () => string | number])[] = [
    [/[gu]uid/i, randomUUID],
    [/^timestamp$/, () => Math.floor(Date.now() / 1000)],
    [/timestamp|date/i, () => new Date().toISOString()],
    [/int(eger)?$|price|float|amount/i, () => randomInt(from, Math.max(to, from + 1))],
    [/email/i, () => `${word}@example.com`],
    [/phone/i, () => `555-${randomInt(200, 1000)}-${randomInt(1000, 10_000)}`],
    [/url$/i, () => `https://example.com/${word}`],
    [/boolean/i, () => "true"],
    [/currencycode/i, () => "USD"],
    [/countrycode/i, () => "US"],
    [/^random/, () => word],
  ];
  return kinds
    .find(([pattern]) => pattern.test(name))?.[1]()
    .toString();
}
