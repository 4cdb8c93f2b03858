/** Moves the credentials of a pasted request into `${env:NAME}`, so that the target file can be committed. */
import { parseJson } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { SECRET_CHARACTERS_MIN } from "../../model/target/secrets.ts";
import { isCredentialHeader, isKeyField } from "../key-place.ts";
import { leavesIn, nameAt, type Sample } from "../sample.ts";

export interface Moved {
  readonly name: string;
  readonly value: string;
  /** Where the value was, such as "the header cookie". */
  readonly place: string;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Move = (value: string, name: string, place: string) => string;

/** A plain `token` or `key` in a body is usually data, such as a card token. */
const SECRET_FIELD = /passw(or)?d|secret|(api|access|auth|private)[_-]?(key|token)/i;
export const SECRET_PARAMETER = /^(key|token|auth|sig|signature|jwt)$/i;
/** Signed tokens, and the keys of well-known providers. */
export const SECRET_SHAPE = /\beyJ[\w-]+\.[\w-]+\.[\w-]*|\b(?:[sr]k_(?:live|test)|whsec|gh[pos]|xox[bp])[_-][\w-]{8,}/g;

/** `keyHeader`: the header of the idempotency key, if the user named it. */
export function withoutCredentials(
  sample: Sample,
  env: Environment,
  keyHeader = "",
): { readonly sample: Sample; readonly moved: readonly Moved[] } {
  const moved: Moved[] = [];
  const move: Move = (value, name, place) => {
    if (value.length < SECRET_CHARACTERS_MIN || value.includes("${")) return value;
    const variable = variableFor(value, name, {
      ...env,
      ...Object.fromEntries(moved.map((one) => [one.name, one.value])),
    });
    if (env[variable] === undefined) moved.push({ name: variable, value, place });
    return `\${env:${variable}}`;
  };
  const headers = Object.entries(sample.headers).map(([name, value]) => [
    name,
    isCredentialHeader(name) && name !== keyHeader.toLowerCase() ? inHeader(name, value, move) : value,
  ]);
  const path = sample.path.replaceAll(/(?<=[?&]([^=&]+)=)[^&]+/g, (value, name: string) =>
    isSecretField(name) || SECRET_PARAMETER.test(name) ? move(value, name, `${name} in the query`) : value,
  );
  return { sample: { ...sample, path, headers: Object.fromEntries(headers), body: inBody(sample.body, move) }, moved };
}

export function isSecretField(name: string): boolean {
  return SECRET_FIELD.test(name) && !isKeyField(name);
}

/** The scheme stays readable. */
function inHeader(name: string, value: string, move: Move): string {
  const [, scheme, rest = ""] = (name === "authorization" && /^([A-Za-z-]+) +(.+)$/.exec(value)) || [];
  if (scheme === undefined) return move(value, name, `the header ${name}`);
  return /^basic$/i.test(scheme)
    ? `${scheme} ${move(rest, "basic", "user:password in base64")}`
    : `${scheme} ${move(rest, "token", `what follows ${scheme} in the header ${name}`)}`;
}

function inBody(body: string, move: Move): string {
  if (parseJson(body) === undefined) {
    return body.replaceAll(/(?<=(?:^|&)([\w%.[\]-]+)=)[^&]+/g, (value, name: string) => {
      const text = new URLSearchParams(`a=${value}`).get("a") ?? "";
      const moved = isSecretField(name) ? move(text, name, `the field ${name}`) : text;
      return moved === text ? value : moved;
    });
  }
  return leavesIn(body).reduce((text, { pointer, value }) => {
    const name = nameAt(pointer);
    if (typeof value !== "string" || !isSecretField(name)) return text;
    return withValue(text, pointer, move(value, name, `the field ${pointer}`));
  }, body);
}

/** The user's shell may have filled in a variable. The target file then uses the name of that variable. */
export function variableFor(value: string, name: string, env: Environment): string {
  const known = Object.keys(env).find((one) => env[one] === value && /^\w+$/.test(one) && isCredentialHeader(one));
  const usual = `IDEMPROOF_AUTH_${name.toUpperCase().replaceAll(/\W/g, "_")}`;
  let free = usual;
  for (let number = 2; env[free] !== undefined; number += 1) free = `${usual}_${number}`;
  return known ?? free;
}
