/**
 * Finds the secrets in a request or a response: by their names, by the names around them, and by their shapes. Each value
 * is searched again, because it may be JSON, a URL, or a connection string itself.
 */
import { parseJson } from "../../core/json.ts";
import {
  isCardField,
  isSecretField,
  isSecretHeader,
  isSecretParameter,
  SESSION_COOKIE,
  snakeCased,
} from "./secret-names.ts";
import { BETWEEN_COOKIES, isLongEnough, SECRET_COOKIE_MIN } from "./secrets.ts";

export interface HttpMessage {
  /** With names in any case. */
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>> | undefined;
  /** A whole URL, or a path with its query. */
  readonly url?: string | undefined;
  readonly body?: string | undefined;
}

/** Signed tokens, and the keys of well-known providers. */
export const SECRET_SHAPE =
  /(?<![\w-])eyJ[\w-]+\.[\w-]+\.[\w-]*|\b(?:[sr]k_(?:live|test)|whsec|gh[opsur]|github_pat|glpat|xox[abpr]|shp(?:at|ss)|sk-(?:proj|ant))[_-][\w-]{8,}|\b(?:A[KS]IA[A-Z\d]{16}|AIza[\w-]{35}|SG\.[\w-]{16,}\.[\w-]{16,})/g;
/** The first group is the secret: the password of a URL, a token as its user, a bearer token, and the webhook of a chat. */
const IN_CONTEXT = [
  /:\/\/[^\s/:@"']*:([^\s/"']+)@/g,
  /:\/\/([\w-]{16,})@/g,
  /\bBearer ([\w.~+/=-]{16,})/g,
  /(?:hooks\.slack\.com\/services|discord(?:app)?\.com\/api\/webhooks)\/([\w/-]+)/g,
];
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----((?:[^-]|-(?!----))*)(?:-----END [A-Z ]+-----)?/g;
/** In a query, a form, or a connection string. */
const PARAMETER = /(^|[?&;#\s])([\w%.[\]-]+)=([^&;#?\s"'<>]+)/g;
/** A name and its value: in XML, in GraphQL or broken JSON, in a multipart form, and in a tag of a page. */
const NAMED_VALUES = [
  /<(?:\w+:)?([\w.-]+)(?: [^<>]*)?>(?:<!\[CDATA\[)?([^<>]+?)(?:\]\]>)?<\//g,
  /(?<![\w-])([\w-]+)["']?\s*[:=]\s*["']([^"']+)["']/g,
  /; name="([^"]+)"(?:\r?\n.+)*\r?\n\r?\n(.+)/g,
  /<(?:input|meta)(?=[^<>]*\bname=["']([^"']+))[^<>]*\b(?:value|content)=["']([^"']+)/g,
];
/** Inside `credentials`, these fields say whose they are. */
const LABEL = /(^|_)(user|username|login|e?mail|name|id|type|kind|method|provider|scopes?|role|host|region|status|at)$/;
const SESSION_ID = /(session|sess)(_?id)?$|^sid$/;
/** These tokens name a card, a page, or one request. */
const DATA_TOKEN = /card|pay|source|client|request|idempot|dedup|page|next/;
/** Long, not only words, and no id of an object at Stripe. */
const OPAQUE = /^(?!(tok|pm|cs)_)(?=.*(\d|[a-z][A-Z]))\S{16,}$/;
const UUID = /^[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}$/i;
/** Texts inside texts, such as a URL in JSON in a form. */
const LAYERS_MAX = 5;

/**
 * The secrets, the longest first, each decoded and as the message spells it. An idempotency key is no secret. Values that
 * are too short to be replaced everywhere are left out, such as a PIN.
 */
export function secretsInMessage({ headers = {}, url = "", body = "" }: HttpMessage): readonly string[] {
  const ofHeaders = Object.entries(headers).flatMap(([name, values = []]) =>
    [values].flat().flatMap((value) => [...inHeader(name.toLowerCase(), value), ...inText(value, 0)]),
  );
  const all = new Set([...ofHeaders, ...inText(url, 0), ...inText(body, 0)]);
  return [...all].filter(isLongEnough).sort((one, other) => other.length - one.length);
}

function inHeader(name: string, value: string): readonly string[] {
  if (name === "cookie") return value.split(";").flatMap(inCookie);
  if (name === "set-cookie") return value.split(BETWEEN_COOKIES).flatMap(inCookie);
  if (!isSecretHeader(name) && !isSecretField(name)) return [];
  const token = value.replace(/^[a-z-]+ +/i, "");
  const basic = /^basic /i.test(value) ? Buffer.from(token, "base64").toString() : "";
  // Some APIs take their key as the user, without a password.
  return [token, basic.slice(basic.indexOf(":") + 1) || basic.slice(0, -1)];
}

function inCookie(cookie: string): readonly string[] {
  const [, name = "", value = ""] = /^([^=;]*)="?([^;"]*)/.exec(cookie) ?? [];
  return SESSION_COOKIE.test(name) && value.length >= SECRET_COOKIE_MIN ? [value, decoded(value)] : [];
}

function inText(text: string, layer: number): readonly string[] {
  if (layer > LAYERS_MAX || !isLongEnough(text)) return [];
  const document = /^\s*[[{"]/.test(text) ? parseJson(text) : undefined;
  if (document !== undefined) return inJson(document, layer).flatMap((one) => [one, JSON.stringify(one).slice(1, -1)]);
  const matches = (pattern: RegExp) => [...text.matchAll(pattern)];
  return [
    ...(text.match(SECRET_SHAPE) ?? []),
    ...IN_CONTEXT.flatMap(matches).flatMap(([, value = ""]) => [value, decoded(value)]),
    // A log is redacted line by line.
    ...matches(PRIVATE_KEY).flatMap(([whole, lines = ""]) => [whole, ...lines.split(/\s+|\\[nr]/)]),
    ...NAMED_VALUES.flatMap(matches).flatMap(([, name = "", value = ""]) => (holdsSecret(name, value) ? value : [])),
    ...inParameters(text, layer),
  ];
}

/** Without recursion, since a body may have any depth. */
function inJson(document: unknown, layer: number): readonly string[] {
  const found: (readonly string[])[] = [];
  const fields = [{ name: "", value: document, isEnclosed: false }];
  for (const { name, value, isEnclosed } of fields) {
    if (Array.isArray(value)) for (const one of value) fields.push({ name, value: one, isEnclosed });
    else if (typeof value === "object" && value !== null) {
      const entries = Object.entries(value);
      // As in `{ "name": "api_key", "value": "…" }`.
      const [, label = name] = entries.find(([key, one]) => /^(name|key)$/i.test(key) && typeof one === "string") ?? [];
      const encloses = isEnclosed || isSecretField(name) || name === "auth";
      for (const [key, one] of entries)
        fields.push({ name: /^value$/i.test(key) ? label : key, value: one, isEnclosed: encloses });
    } else {
      const text = String(value);
      const isInherited = isEnclosed && typeof value === "string" && !LABEL.test(snakeCased(name));
      found.push(isInherited || holdsSecret(name, text) ? [text] : [], inText(text, layer + 1));
    }
  }
  return found.flat();
}

function inParameters(text: string, layer: number): readonly string[] {
  const queryAt = text.search(/[?#;]/);
  return [...text.matchAll(PARAMETER)].flatMap(({ 2: key = "", 3: written = "", index }) => {
    const [name, value] = [decoded(key), decoded(written.replaceAll("+", " "))];
    const isOfUrl = isSecretParameter(name) || (SESSION_ID.test(snakeCased(name)) && OPAQUE.test(written));
    if (holdsSecret(name, value) || (isOfUrl && queryAt >= 0 && index >= queryAt))
      return [written, value, decoded(written)];
    return inText(value, layer + 1).flatMap((one) => [one, new URLSearchParams({ "": one }).toString().slice(1)]);
  });
}

/** A session with a UUID is usually a thing that the API manages, such as a lecture or a checkout. */
function holdsSecret(name: string, value: string): boolean {
  const words = snakeCased(name);
  if (isSecretField(name) || isCardField(name)) return !LABEL.test(words);
  if (SESSION_ID.test(words)) return OPAQUE.test(value) && !UUID.test(value);
  return /(token|^auth)$/.test(words) && !DATA_TOKEN.test(words) && OPAQUE.test(value);
}

function decoded(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    // A single percent sign cannot be decoded, and means itself.
    return text;
  }
}
