/** Moves the credentials of a pasted request into `${env:NAME}`, so that the target file can be committed. */

import { parseJson } from "../../core/json.ts";
import { withValue } from "../../core/payload-text.ts";
import { secretsInMessage } from "../../model/target/message-secrets.ts";
import { SECRET_CHARACTERS_MIN } from "../../model/target/secrets.ts";
import { isSecretField, isSecretParameter, SECRET_HEADER } from "../../model/text/secret-names.ts";
import { isCredentialHeader } from "../samples/key-place.ts";
import { leavesIn, nameAt, type Sample } from "../samples/sample.ts";
import { withNames } from "./values.ts";

export interface Moved {
  readonly name: string;
  readonly value: string;
  /** Where the value was, such as "the header cookie". */
  readonly place: string;
}

type Environment = Readonly<Record<string, string | undefined>>;
type Move = (value: string, name: string, place: string) => string;

const MAY_HOLD_SECRET = new RegExp(`${SECRET_HEADER.source}|pass|_(url|uri|dsn)$`, "i");
/** The minimum length of a secret inside another value. A shorter one could match unrelated text. */
const INNER_CHARACTERS_MIN = 6;

/** `keyHeader` is the idempotency key header, if the user named one. It is never treated as a credential. */
export function withoutCredentials(
  sample: Sample,
  env: Environment,
  keyHeader = "",
): { readonly sample: Sample; readonly moved: readonly Moved[] } {
  const moved: Moved[] = [];
  const move: Move = (value, name, place) => {
    const variable = variableFor(value, name, {
      ...env,
      ...Object.fromEntries(moved.map((one) => [one.name, one.value])),
    });
    if (env[variable] === undefined) moved.push({ name: variable, value, place });
    return `\${env:${variable}}`;
  };
  return { sample: withCredentialsMoved(sample, keyHeader, move), moved };
}

/** `toVariable` returns the placeholder for a credential. */
export function withCredentialsMoved(sample: Sample, keyHeader: string, toVariable: Move): Sample {
  const move: Move = (value, name, place) =>
    value.length < SECRET_CHARACTERS_MIN || value.includes("${") ? value : toVariable(value, name, place);
  const headers = Object.entries(sample.headers).map(([name, value]) => [
    name,
    isCredentialHeader(name) && name !== keyHeader.toLowerCase() ? inHeader(name, value, move) : value,
  ]);
  const path = sample.path.replaceAll(/(?<=[?&]([^=&]+)=)[^&]+/g, (value, name: string) =>
    isSecretParameter(name) ? move(value, name, `${name} in the query`) : value,
  );
  const named = {
    ...sample,
    path,
    headers: Object.fromEntries(headers),
    body: withFields(sample.body, (text, name, place) => (isSecretField(name) ? move(text, name, place) : text)),
  };
  return withoutInnerSecrets(named, move);
}

/** Moves the secrets that no field name reveals, such as the password in a URL. */
function withoutInnerSecrets(sample: Sample, move: Move): Sample {
  const others = Object.entries(sample.headers).filter(([name]) => !isCredentialHeader(name));
  const secrets = secretsInMessage({ headers: Object.fromEntries(others), url: sample.path, body: sample.body }).filter(
    // Skips numbers. They are test card numbers, and a variable would turn them into strings.
    (one) => one.length >= INNER_CHARACTERS_MIN && /\D/.test(one),
  );
  const hidden = (text: string, name: string): string =>
    secrets.reduce((rest, one) => rest.replaceAll(one, () => move(one, name, `the secret in ${name}`)), text);
  const body = withFields(sample.body, hidden);
  return {
    ...sample,
    path: hidden(sample.path, "url"),
    headers: { ...sample.headers, ...Object.fromEntries(others.map(([name, value]) => [name, hidden(value, name)])) },
    body: parseJson(body) === undefined ? hidden(body, "body") : body,
  };
}

/** Keeps the authorization scheme, such as `Bearer`, in the file. */
function inHeader(name: string, value: string, move: Move): string {
  const [, scheme, rest = ""] = (name === "authorization" && /^([A-Za-z-]+) +(.+)$/.exec(value)) || [];
  if (scheme === undefined) return move(value, name, `the header ${name}`);
  return /^basic$/i.test(scheme)
    ? `${scheme} ${move(rest, "basic", "user:password in base64")}`
    : `${scheme} ${move(rest, "token", `what follows ${scheme} in the header ${name}`)}`;
}

function withFields(body: string, change: Move): string {
  if (parseJson(body) === undefined) return inForm(body, change);
  return leavesIn(body).reduce((text, { pointer, value }) => {
    const changed = typeof value === "string" ? change(value, nameAt(pointer), `the field ${pointer}`) : value;
    return changed === value ? text : withValue(text, pointer, changed);
  }, body);
}

function inForm(body: string, change: Move): string {
  return body.replaceAll(/(?<=(?:^|&)([\w%.[\]-]+)=)[^&]+/g, (value, name: string) => {
    const text = new URLSearchParams(`a=${value}`).get("a") ?? "";
    const changed = change(text, name, `the field ${name}`);
    return changed === text ? value : withNames(encodeURIComponent(changed));
  });
}

/**
 * Chooses the environment variable for a credential. Reuses a variable that already has this value, because the user's
 * shell may have expanded it.
 */
export function variableFor(value: string, name: string, env: Environment): string {
  const known = Object.keys(env).find((one) => env[one] === value && /^\w+$/.test(one) && MAY_HOLD_SECRET.test(one));
  const usual = `IDEMPROOF_AUTH_${name.toUpperCase().replaceAll(/\W/g, "_")}`;
  let free = usual;
  for (let number = 2; env[free] !== undefined; number += 1) free = `${usual}_${number}`;
  return known ?? free;
}
