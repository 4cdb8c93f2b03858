/**
 * Redacts the payload of an outgoing call for the history. Secret and personal values become salted hashes, so that two
 * calls can still be compared.
 */
import { createHmac, randomBytes } from "node:crypto";
import { isPattern } from "../../core/field.ts";
import { parseJson } from "../../core/json.ts";
import { bodyFields, type Fields, formFields } from "../../model/client/request-fields.ts";
import { withHashesAt } from "../../model/target/personal-data.ts";
import { redacted } from "../../model/target/secrets.ts";
import { isShortSecret } from "../../model/target/short-secrets.ts";
import { withoutUnsentSecrets } from "../../model/target/unsent-secrets.ts";
import { isCardField, isSecretName } from "../../model/text/secret-names.ts";

export interface Hidden {
  readonly secrets: readonly string[];
  /** The fields to hide, from `redact` in the target file. */
  readonly pointers: readonly string[];
}

export interface CallText {
  readonly path: string;
  readonly query: string;
  readonly body: string;
  readonly contentType: string;
}

/** The salt is never stored. A card number has so few digits that an unsalted hash could be reversed. */
const SALT = randomBytes(32);
const FIELDS_MAX = 40;
const NAME_CHARACTERS_MAX = 80;
const VALUE_CHARACTERS_MAX = 100;

/**
 * Field names that are always hashed, even if the target file does not list them: cards, accounts, passwords, and
 * signatures.
 */
const PRIVATE_NAME =
  /^(number|pan|cv[cv]2?|pin|otp|iban|ssn|pass|pwd|sig|signature|key)$|(card|account)[\W_]?(number|no)/i;
/** Matches the names of response fields that report the result of a call. */
const OUTCOME_NAME = /(status|state|result|outcome|code|found|paid|captured|exists)$/i;
const OUTCOMES_MAX = 3;

export function payloadOf({ path, query, body, contentType }: CallText, hidden: Hidden): Record<string, string> {
  const inQuery = [...formFields(query)].map(([name, value]) => [`?${name.slice(1)}`, value] as const);
  const inBody = body === "" ? [] : [...fieldsOf(body, contentType, hidden)];
  return Object.fromEntries(
    [["path", JSON.stringify(path)] as const, ...inQuery, ...inBody]
      .slice(0, FIELDS_MAX)
      .map(([name, value]) => shownField(name, value, hidden)),
  );
}

/**
 * The response fields that state an outcome. If there are none and the call is a read (`isRead`), any fields are shown.
 */
export function outcomesIn(body: string, hidden: Hidden, isRead = false): Record<string, string> {
  if (parseJson(body) === undefined) return {};
  const depthOf = (name: string): number => name.split("/").length;
  const fields = [...fieldsOf(body, "", hidden)].sort(([one], [other]) => depthOf(one) - depthOf(other));
  const outcomes = fields.filter(([name, value]) => OUTCOME_NAME.test(name) && value !== "null");
  const isStatus = ([name]: readonly [string, string]): number => Number(/^\/(status|state)$/.test(name));
  const shown =
    outcomes.length === 0 && isRead ? fields : outcomes.sort((one, other) => isStatus(other) - isStatus(one));
  return Object.fromEntries(shown.slice(0, OUTCOMES_MAX).map(([name, value]) => shownField(name, value, hidden)));
}

export function saltedHashOf(text: string): string {
  return createHmac("sha256", SALT).update(text).digest("hex").slice(0, 12);
}

function fieldsOf(body: string, contentType: string, { pointers }: Hidden): Fields {
  return bodyFields(withHashesAt(body, pointers.filter(isPattern)), contentType);
}

/** Returns a field's name and value for the trace, with private values hashed. `json` is the value as JSON text. */
function shownField(name: string, json: string, { secrets, pointers }: Hidden): readonly [string, string] {
  const shownName = redacted(name || "body", secrets).slice(0, NAME_CHARACTERS_MAX);
  const parts = name.replace("?", "").split("/");
  const parsed = parseJson(json);
  const text = typeof parsed === "string" ? parsed : json;
  const isPrivate =
    isCardField(name) ||
    isShortSecret(name, text) ||
    parts.some((part) => isSecretName(part, false)) ||
    PRIVATE_NAME.test(parts.at(-1) ?? "") ||
    pointers.some((pointer) => `${name}/`.startsWith(`${pointer}/`));
  if (isPrivate) return [shownName, `[hash ${saltedHashOf(json)}]`];
  const known = redacted(text, secrets);
  const value = withoutUnsentSecrets(known);
  const shown = value.length > VALUE_CHARACTERS_MAX ? `${value.slice(0, VALUE_CHARACTERS_MAX)}…` : value;
  return [shownName, shown === known ? shown : `${shown} [hash ${saltedHashOf(json)}]`];
}
