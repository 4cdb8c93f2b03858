/**
 * Finds the secrets in a request or a response by their field names, the enclosing field names, and their format.
 * Values are searched recursively, because a value may itself be JSON, a URL, or a connection string.
 */
import { isMap, parseJson } from "../../core/json.ts";
import { orElse } from "../../core/or-else.ts";
import { snakeCased } from "../../core/snake-cased.ts";
import { isUuid } from "../text/ids.ts";
import {
  DATA_TOKEN,
  isAboutLogin,
  isCodeField,
  isPlainNumberName,
  isSecretField,
  isSecretHeader,
  isSecretOrCardField,
  isSecretParameter,
  SESSION_COOKIE,
} from "../text/secret-names.ts";
import { isCardNumber } from "./card-number.ts";
import { secretsInPath } from "./path-secrets.ts";
import { BETWEEN_COOKIES, isLongEnough, SECRET_COOKIE_MIN } from "./secrets.ts";
import { SHORT_NUMBER, type ShortSecret } from "./short-secrets.ts";

export interface HttpMessage {
  /** The header names may be in upper or lower case. */
  readonly headers?: Readonly<Record<string, string | readonly string[] | undefined>> | undefined;
  /** A whole URL, or a path with its query. */
  readonly url?: string | undefined;
  readonly body?: string | undefined;
  /** Only for a response. */
  readonly status?: number | undefined;
  /** For a response: the path of its request. */
  readonly requested?: string | undefined;
}

interface Search {
  readonly layer: number;
  /** The message is part of a login, so a field named `code` is a secret. */
  readonly isLogin: boolean;
  readonly isResponse: boolean;
  /** Collects the numeric secrets that are too short to be replaced everywhere. */
  readonly short: ShortSecret[];
}

/** Matches the API keys of well-known providers, and possible JWTs. It accepts more of those than the pattern `JWT`. */
export const SECRET_SHAPE =
  /(?<![\w-])eyJ[\w-]+\.[\w-]+\.[\w-]*|\b(?:[sr]k_(?:live|test)|whsec|gh[opsur]|github_pat|glpat|xox[abpr]|shp(?:at|ss)|sk-(?:proj|ant))[_-][\w-]{8,}|\b(?:A[KS]IA[A-Z\d]{16}|AIza[\w-]{35}|SG\.[\w-]{16,}\.[\w-]{16,})/g;
/**
 * Each pattern captures a secret in its first group: a URL's password, a token used as a URL's user name, a bearer
 * token, or the path of a chat webhook.
 */
const IN_CONTEXT = [
  /:\/\/[^\s/:@"']*:([^\s/"']+)@/g,
  /:\/\/([\w-]{16,})@/g,
  /\bBearer ([\w.~+/=-]{16,})/g,
  /(?:hooks\.slack\.com\/services|discord(?:app)?\.com\/api\/webhooks)\/([\w/-]+)/g,
];
const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY[A-Z ]*-----((?:[^-]|-(?!----))*)(?:-----END [A-Z ]+-----)?/g;
/** Matches `name=value` in a query, a form, or a connection string. */
const PARAMETER = /(^|[?&;#\s])([\w%.[\]-]+)=([^&;#?\s"'<>]+)/g;
/**
 * Each pattern captures a field name and its value: in XML, GraphQL, invalid JSON, a multipart form, or an HTML tag.
 */
const NAMED_VALUES = [
  /<(?:\w+:)?([\w.-]+)(?: [^<>]*)?>(?:<!\[CDATA\[)?([^<>]+?)(?:\]\]>)?<\//g,
  /(?<![\w-])([\w-]+)["']?\s*[:=]\s*["']([^"']+)["']/g,
  /(?<![\w-])([\w-]+)["']?\s*:\s*(\d+)(?![\w.])/g,
  /; name="([^"]+)"(?:\r?\n.+)*\r?\n\r?\n(.+)/g,
  /<(?:input|meta)(?=[^<>]*\bname=["']([^"']+))[^<>]*\b(?:value|content)=["']([^"']+)/g,
];
/** Fields that only describe a credential, such as `user` inside `credentials`. They are not secrets. */
const LABEL = /(^|_)(user|username|login|e?mail|name|id|type|kind|method|provider|scopes?|role|host|region|status|at)$/;
const SESSION_ID = /(session|sess)(_?id)?$|^sid$/;
/** Matches a one-time code, or a long generated code. */
const LOGIN_CODE = /^\d{4,}$|^(?![a-z]+([_ .-][a-z]+)+$|[A-Z]+(_[A-Z]+)+$)\S{12,}$|^(?=.*\d)\S{6,}$/;
const COUPON = /^[A-Z]{4,}-?\d{1,4}$/;
/** Matches the numeric result code that some APIs send with status 200. */
const RESULT_CODE = /^\d{1,5}$/;
/** Matches a random code. Coupon and country codes are shorter, or in capital letters. */
const RANDOM_CODE = /^(?=.*[a-z])(?=.*\d).*[a-zA-Z\d]{16}/;
/**
 * Matches the parameters that accompany an OAuth `code`. A short word in `state` does not count, because it may be a
 * region or a filter.
 */
const BESIDE_OAUTH_CODE =
  /\b(grant_type|redirect_uri|code_verifier|session_state)\b|[?&#]state=(?![a-zA-Z]{0,11}(&|$))/;
const LINK = /(?:https?:\/\/[^\s/"'<>]{1,255}|(?<![^\s"'(=>]))\/[^\s"'<>]*/g;
const GRAPHQL_FIELD = /^\s*(?:mutation|query)\b[^{]*\{\s*(\w+)/;
const GRAPHQL_VARIABLE = /(?<!\w)(\w+)\s*:\s*\$(\w+)/g;
/** Matches a long value that is neither plain words nor the id of a Stripe object. */
const OPAQUE = /^(?!(tok|pm|cs)_)(?=.*(\d|[a-z][A-Z]))\S{16,}$/;
/** The maximum nesting depth of encoded texts, such as a URL in JSON in a form. */
const LAYERS_MAX = 5;
/** How many enclosing fields can be part of a secret's name, as in `card.details.number`. */
const PARENTS_MAX = 2;

/**
 * Returns the secrets, longest first, in both decoded and original form. Omits idempotency keys, which are not secret,
 * and values that are too short to be replaced everywhere, such as a PIN.
 */
export function secretsInMessage(message: HttpMessage): readonly string[] {
  return allSecretsIn(message).long;
}

/** Like `secretsInMessage`, but also returns the `short` numeric secrets. */
export function allSecretsIn(message: HttpMessage): { long: readonly string[]; short: readonly ShortSecret[] } {
  const { headers = {}, url = "", body = "", status = 0, requested = url } = message;
  const search: Search = { layer: 0, isLogin: false, isResponse: status > 0, short: [] };
  const ofHeaders = Object.entries(headers).flatMap(([name, values = []]) =>
    [values].flat().flatMap((value) => [...inHeader(name.toLowerCase(), value, search), ...inText(value, search)]),
  );
  // In an error response, `code` is an error code and not a login code.
  const isLogin = status < 400 && isAboutLogin(requested.replace(/\?.*/s, ""));
  const all = new Set([...ofHeaders, ...inText(url, search), ...inText(body, { ...search, isLogin })]);
  const long = [...all].filter(isLongEnough).sort((one, other) => other.length - one.length);
  return { long, short: search.short };
}

function inHeader(name: string, value: string, search: Search): readonly string[] {
  if (name === "cookie") return value.split(";").flatMap(inCookie);
  if (name === "set-cookie") return value.split(BETWEEN_COOKIES).flatMap(inCookie);
  if (!isSecretHeader(name) && !isSecretOrCardField(name)) return [];
  if (isSecretOrCardField(name)) noted(name, value, search);
  const token = value.replace(/^[a-z-]+ +/i, "");
  const basic = /^basic /i.test(value) ? Buffer.from(token, "base64").toString() : "";
  // Falls back to the user name, because some APIs take their key as the Basic auth user with an empty password.
  return [token, ...noted("password", basic.slice(basic.indexOf(":") + 1) || basic.slice(0, -1), search)];
}

function inCookie(cookie: string): readonly string[] {
  const [, name = "", value = ""] = /^([^=;]*)="?([^;"]*)/.exec(cookie) ?? [];
  return SESSION_COOKIE.test(name) && value.length >= SECRET_COOKIE_MIN ? [value, decoded(value)] : [];
}

function inText(text: string, outer: Search): readonly string[] {
  if (outer.layer > LAYERS_MAX || !isLongEnough(text)) return [];
  const isLogin = outer.isLogin || BESIDE_OAUTH_CODE.test(text) || isLoginOperation(text);
  const search = { ...outer, layer: outer.layer + 1, isLogin };
  const document = /^\s*[[{"]/.test(text) ? parseJson(text) : undefined;
  if (document !== undefined) return inJson(document, search).flatMap((one) => [one, JSON.stringify(one).slice(1, -1)]);
  const matches = (pattern: RegExp) => [...text.matchAll(pattern)];
  return [
    ...(text.match(SECRET_SHAPE) ?? []),
    ...IN_CONTEXT.flatMap(matches).flatMap(([, value = ""]) => [value, decoded(value)]),
    // Also lists each line of the key, because logs are redacted line by line.
    ...matches(PRIVATE_KEY).flatMap(([whole, lines = ""]) => [whole, ...lines.split(/\s+|\\[nr]/)]),
    ...NAMED_VALUES.flatMap(matches).flatMap(([, name = "", value = ""]) =>
      holdsSecret(name, value, search) ? noted(name, value, search) : [],
    ),
    ...inParameters(text, search),
    ...matches(LINK).flatMap(([link]) => inLink(link, search)),
  ];
}

function inLink(link: string, search: Search): readonly string[] {
  const [path = "", query = ""] = link.split(/([?#].*)/s);
  return [
    ...secretsInPath(path).flatMap(({ value, after }) => [...noted(`${after}/`, value, search), decoded(value)]),
    ...(query !== "" && isAboutLogin(path.replace(/^\w+:\/\/[^/]*/, ""))
      ? inParameters(query, { ...search, isLogin: true })
      : []),
  ];
}

function isLoginOperation(text: string): boolean {
  return isAboutLogin(GRAPHQL_FIELD.exec(text)?.[1] ?? "");
}

/**
 * Finds secrets in GraphQL variables. A variable may have any name, so this checks the name of the argument that uses
 * it.
 */
function inVariables(
  { query, variables }: { query?: unknown; variables?: unknown },
  search: Search,
): readonly string[] {
  if (typeof query !== "string" || !isMap(variables)) return [];
  const own = { ...search, isLogin: search.isLogin || isLoginOperation(query) };
  const byArgument = [...query.matchAll(GRAPHQL_VARIABLE)].flatMap(([, argument = "", name = ""]) => {
    const value = variables[name];
    const isPlain = typeof value === "string" || typeof value === "number";
    return isPlain && holdsSecret(argument, String(value), own) ? noted(name, String(value), own) : [];
  });
  const isDeeper = own.isLogin && !search.isLogin;
  return [...byArgument, ...(isDeeper ? inJson(variables, own) : [])];
}

/** Walks the document without recursion, because a body may have any depth. */
function inJson(document: unknown, search: Search): readonly string[] {
  const found: (readonly string[])[] = [];
  const fields = [{ name: "", key: "", parents: [""], value: document, isEnclosed: false }];
  for (const { name, key, parents, value, isEnclosed } of fields) {
    if (Array.isArray(value)) for (const one of value) fields.push({ name, key, parents, value: one, isEnclosed });
    else if (typeof value === "object" && value !== null) {
      const entries = Object.entries(value);
      found.push(inVariables(value, search));
      // Handles name-value pairs such as `{ "name": "api_key", "value": "…" }`.
      const [, label = name] = entries.find(([key, one]) => /^(name|key)$/i.test(key) && typeof one === "string") ?? [];
      const encloses = isEnclosed || isSecretField(name) || name === "auth";
      const path = [...parents, name].slice(-PARENTS_MAX);
      for (const [key, one] of entries)
        fields.push({ name: /^value$/i.test(key) ? label : key, key, parents: path, value: one, isEnclosed: encloses });
    } else {
      const text = String(value);
      const isInherited = isEnclosed && typeof value === "string" && !LABEL.test(snakeCased(name));
      const isSecret = isInherited || holdsSecret(name, text, search) || isSecretByPath(parents, name, text);
      found.push(isSecret ? noted(key, text, search) : [], inText(text, search));
    }
  }
  return found.flat();
}

/**
 * Whether a field is a secret because of its whole path, as `card.number` is. The value must contain a digit. For
 * example, `email.code` may hold a login code such as `482913`, but also an error code such as `invalid`.
 */
function isSecretByPath(parents: readonly string[], name: string, value: string): boolean {
  if (!/\d/.test(value) || LABEL.test(snakeCased(name))) return false;
  const outer = parents.join(".");
  return isSecretOrCardField(`${outer}.${name}`) && !isSecretOrCardField(outer);
}

function inParameters(text: string, search: Search): readonly string[] {
  const queryAt = text.search(/[?#;]/);
  return [...text.matchAll(PARAMETER)].flatMap(({ 2: key = "", 3: written = "", index }) => {
    const [name, value] = [decoded(key), decoded(written.replaceAll("+", " "))];
    const isOfUrl =
      isSecretParameter(name) ||
      (SESSION_ID.test(snakeCased(name)) && OPAQUE.test(written)) ||
      (isCodeField(name) && RANDOM_CODE.test(value));
    if (holdsSecret(name, value, search) || (isOfUrl && queryAt >= 0 && index >= queryAt))
      return [written, ...noted(name, value, search), decoded(written)];
    return inText(value, search).flatMap((one) => [one, new URLSearchParams({ "": one }).toString().slice(1)]);
  });
}

/**
 * A session id that is a UUID does not count as a secret. It usually names a business object, such as a lecture or a
 * checkout.
 */
function holdsSecret(name: string, value: string, { isLogin, isResponse }: Search): boolean {
  const words = snakeCased(name);
  if (isSecretOrCardField(name)) return !LABEL.test(words);
  if (isCardNumber(name, value)) return true;
  const isOtherCode = COUPON.test(value) || (isResponse && RESULT_CODE.test(value));
  if (isLogin && isCodeField(name) && LOGIN_CODE.test(value) && !isOtherCode) return true;
  if (SESSION_ID.test(words)) return OPAQUE.test(value) && !isUuid(value);
  return /(token|^auth)$/.test(words) && !DATA_TOKEN.test(words) && OPAQUE.test(value);
}

/** Returns the secret as a list of one. Also adds it to `short` if it is a short number. */
function noted(name: string, secret: string, { short }: Search): readonly string[] {
  if (SHORT_NUMBER.test(secret) && !isPlainNumberName(name)) short.push({ digits: secret, name });
  return [secret];
}

function decoded(text: string): string {
  // A lone percent sign cannot be decoded, so the text is taken literally.
  return orElse(() => decodeURIComponent(text), text);
}
