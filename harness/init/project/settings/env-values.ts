/** Decides which values of an env file are safe for `init` to copy, and generates replacements for the others. */

import { TEST_SECRET } from "../../../http/samples/test-values.ts";
import { WHOLE_DATE } from "../../../model/text/dates.ts";
import { isUuid } from "../../../model/text/ids.ts";
import { MODE_VARIABLE } from "../../../target-file/text/env-text.ts";
import { madeUpKey } from "./made-up-keys.ts";

/** A host name that never resolves (RFC 2606). */
export const NO_HOST = "unset.invalid";
/** The replacement for a value without a recognisable format. */
export const ANY_TEXT = "idemproof";

const SECRET_WORD =
  /SECRET|PASS|PWD|TOKEN|KEY|PRIVATE|CRED|SALT|PEPPER|AUTH|SIGN|HMAC|HASH|CERT|LICEN[CS]E|PHRASE|MNEMONIC|COOKIE|(^|_)(PW|PSK|PINS?|PUK|[HT]?OTP|SEED|SID|IV|CV[CV]|CARD|IBAN|SSN|JWT)(?![A-Z])|(?<!(CURRENCY|COUNTRY|LANGUAGE|STATUS)_|EN|DE)CODES?(?![A-Z])/;
/** Names such as `TOKEN_TTL` and `KEY_HEADER` are settings about a secret, and hold no secret. */
const SETTING_WORD =
  /(TTL|TIMEOUT|EXPIR[A-Z]*(_IN)?|_AGE|_ALG[A-Z]*|_MAX|_MIN|LIMIT|SIZE|HEADER(_NAME)?|PREFIX|LENGTH|ROUNDS|_MS|SECONDS|_SECS|MINUTES|HOURS|DAYS|_MODE|PROVIDER|BACKEND|STORE|_TYPE|ISSUER|AUDIENCE|SAME_?SITE|COOKIE_NAME|METHODS?|CLASS|STRATEGY|SCOPES?|DRIVER|ENGINE|POLICY|FORMAT|ENABLED)$/;
const BOOLEAN = /^(true|false|yes|no|on|off|0|1)$/i;
/** Allows ten digits, enough for a month in milliseconds. A longer number counts as a card or account number. */
const NUMBER = /^-?\d{1,10}(\.\d{1,6})?$/;
/** Matches a plain word or a short code, such as `info`, `Berlin`, `HS256`, or `15m`. */
const WORD = /^([A-Z]?[a-z]+|[A-Z]+|([a-z]{1,3}|[A-Z]{1,3})\d{1,3}|\d{1,4}[A-Za-z]{0,3})$/;
const CHARACTERS_MAX = 16;
/**
 * Matches variables with queue names, which are copied. Other code may hard-code the same name, so a replacement would
 * lose messages.
 */
const OF_A_QUEUE = /(^|_)(TOPIC|QUEUE|EXCHANGE|CHANNEL|STREAM|GROUP)S?(_|$)(?!.*(HOST|SERVER|ADDR|UR[LI]|USER))/;
const QUEUE_NAME = /^[a-z]{1,16}([-_.:]([a-z]{1,16}|v\d)){0,4}$/;
/** Matches variables that hold a URL path, and not a file path. */
const OF_A_ROUTE =
  /(METRICS|HEALTH(_?CHECK)?|READY|READINESS|LIVENESS|DOCS|SWAGGER|API|CONTEXT|WEBHOOK|GRAPHQL|URL|ROUTE)_PATH$|(ROUTE|ENDPOINT|PREFIX)$/;
/** Matches folders that a service only reads. A run might write files into any other path of the project. */
const OF_SOURCES = /(^|_)(MIGRATION|SEED|SEEDER|FIXTURE|TEMPLATE|VIEW|LOCALE)S?(_(DIR|DIRECTORY|FOLDER|PATH))?$/;
const OWN_FOLDER = /^\.(\/[a-z]{1,16}([-_][a-z]{1,16})?){1,5}\/?$/;
/** Matches the name of an AI model, such as `gpt-4.1-mini`. */
const MODEL_NAME = /^[a-z]{1,12}\d?([-.:/]([a-z]{1,12}|[a-z]?\d{1,8}[a-z]?)){1,6}$/;

/** Converts a name to UPPER_SNAKE_CASE, which the other functions here expect. */
export function upperName(name: string): string {
  return name.replaceAll(/(?<=[a-z])(?=[A-Z])|\W/g, "_").toUpperCase();
}

/** Returns `TEST_SECRET`, padded to `characters` for a service that requires a longer secret. */
export function testSecretOf(characters: number): string {
  return TEST_SECRET.padEnd(characters, "0123456789");
}

export function namesSecret(name: string): boolean {
  return SECRET_WORD.test(name) && !SETTING_WORD.test(name);
}

/**
 * Whether the value is safe to copy: a boolean, a number, or a short plain word such as `eur`, `us-east-1`, or
 * `/api/v1`.
 */
export function isHarmless(name: string, value: string): boolean {
  if (BOOLEAN.test(value)) return true;
  if (OF_SOURCES.test(name) && OWN_FOLDER.test(value)) return true;
  if (namesSecret(name)) return false;
  if (/(^|_)MODEL(_NAME|_ID)?$/.test(name) && MODEL_NAME.test(value)) return true;
  if (OF_A_QUEUE.test(name) && QUEUE_NAME.test(value)) return true;
  const stem = name.endsWith("PREFIX") ? value.replace(/[-_:]$/, "") : value;
  const words = stem.replace(OF_A_ROUTE.test(name) ? /^\// : /^\/(?=api|v\d)/, "").split(/[-_/,]/);
  const isPlain = value.length <= CHARACTERS_MAX && /[a-z]/i.test(value) && words.every((word) => WORD.test(word));
  return isPlain || NUMBER.test(value);
}

/**
 * Generates a replacement with the format of `value`, so that the service can parse it, but with none of its content.
 */
export function madeUpValue(name: string, value: string): string {
  const key = madeUpKey(value);
  if (key !== undefined) return key;
  const [, prefix, rest = ""] = /^(0x|base64:|hex:|AC(?=[\da-f]{32}$))(.+)/.exec(value) ?? [];
  if (prefix !== undefined) return prefix + madeUpValue(name, rest);
  if (/(^|_)PORT$/.test(name) || /^:\d+$/.test(value))
    return `${hostBefore(value)}\${sharedPort.${name.toLowerCase().replaceAll(/[^a-z]/g, "")}}`;
  if (MODE_VARIABLE.test(name) && value === "") return "development";
  if (/^\d+$/.test(value)) return "".padEnd(value.length, value.startsWith("7") ? "3" : "7");
  if (/^[\da-f]{16,}$/i.test(value)) return "".padEnd(value.length, "fedcba9876543210");
  if (isUuid(value)) return "12345678-1234-4234-8234-123456789012";
  if (/^[\w+/-]{16,}==?$/.test(value))
    return Buffer.alloc(Buffer.byteLength(value, "base64"), TEST_SECRET).toString("base64");
  if (/^(\[.*\]|\{.*\})$/s.test(value)) return `${value[0]}${value.at(-1)}`;
  if (/(DIR|DIRECTORY|FOLDER|ROOT)$/.test(name)) return "${scratch}";
  if (/(PATH|FILE)$/.test(name)) return `\${scratch}/${name.toLowerCase()}`;
  // A cipher takes a key or an IV of only one length.
  if (/CRYPT|CIPHER|(^|_)(AES|IV)(_|$)/.test(name) && [12, 16, 24, 32].includes(value.length))
    return testSecretOf(value.length).slice(0, value.length);
  if (namesSecret(name)) return TEST_SECRET;
  if (/^(\d+(\.\d+)?(ms|[smhd]))+$/.test(value)) return "1h";
  if (/^P(?=.*\d)(\d+D)?(T(\d+[HMS])+)?$/.test(value)) return "PT1H";
  if (WHOLE_DATE.test(value)) return "2020-01-01";
  if (/^v?\d+\.\d+\.\d+$/.test(value)) return value.replace(/\d.*/, "1.0.0");
  // Uses HMAC, because the generated secret works with no other kind of signature.
  if (/(^|(JWT|TOKEN)_(\w+_)?)ALG(ORITHM)?$/.test(name)) return "HS256";
  if (/\S@\S+\.\w+/.test(value)) return "idemproof@example.com";
  // Replaces a cron expression with one that fires only at the start of each year.
  if (/^([\d*/,?-]+ ){4,5}[\w*/,?-]+$/.test(value)) return `${"0 ".repeat(value.split(" ").length - 3)}1 1 *`;
  if (/^\+\d+$/.test(value)) return "+15555550100";
  if (/^[A-Z][a-z]+\/[A-Z][A-Za-z_]+$/.test(value)) return "UTC";
  return /^\S{24,}$/.test(value) ? TEST_SECRET : ANY_TEXT;
}

/** What a new port needs before it to have the form of `value`: `8080`, `:8080`, or `0.0.0.0:8080`. */
export function hostBefore(value: string): string {
  if (!/^[\w.[\]:-]*:\d+$/.test(value)) return "";
  return value.startsWith(":") ? ":" : "127.0.0.1:";
}
