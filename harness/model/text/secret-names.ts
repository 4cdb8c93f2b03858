/** Recognises secrets by the name of their field, parameter, header, cookie, or variable. */
import { onceForText } from "../../core/once-for.ts";
import { snakeCased } from "../../core/snake-cased.ts";

export const PASSWORD_FIELD = /passw|passphrase|^(pwd|pass)$/i;
/** Shows that a row or a request is about an account. Narrower than `PASSWORD_FIELD`, as a `pass` may be a ticket. */
export const NAMES_PASSWORD = /passw/i;
/** The name of a field, a header, or a cookie that holds a token against cross-site request forgery. */
export const CSRF_NAME = /([cx]srf|authenticity|requestverification|forgery)[\w-]*token$|[cx]srf$|^_token$/i;
export const SESSION_COOKIE = /sess|sid|auth|token|jwt|remember|[cx]srf/i;
/** Used for operations. Narrower than `SESSION_COOKIE`, because their judge cannot compare redacted values. */
export const LOGIN_COOKIE = /sess|sid$|auth|token|jwt|[cx]srf/i;
/** A secret field in the request or the response of a login. */
export const LOGIN_SECRET = /(token|secret|password|assertion|key)$/i;
/** Narrower than `LOGIN_SECRET`, because a column such as a product key is not secret. */
const SECRET_COLUMN =
  /token(?!s)|secret|passw(or)?d|(api|access|private)[\W_]?key|jwt|bearer|cookie(?!s)|credential|^auth(orization)?$/i;
export const SECRET_HEADER = /auth|token|secret|cookie|key|passw|session|signature|credential|jwt/i;
/** Standard headers whose values are not secret. */
export const PUBLIC_HEADER = /^(accept.*|content-.*|user-agent|idempotency-.*|prefer|cache-control|expect)$/i;
/** Matches the names of variables whose value is always a secret, even if it is an ordinary word. */
export const SECRET_VARIABLE = /(pass(word|wd|phrase)?|pwd?|secret|token|salt|pepper|mnemonic|(^|_)pin)(_?\d+)?$/;
/** Such a variable holds a secret unless its value looks like a setting. */
export const LIKELY_SECRET_VARIABLE = /key|token|pass|auth|sign|hmac|hash|salt|cred|private|licen[cs]e|cookie|seed/;
/** A variable of a Compose service whose value is redacted in its logs. */
export const SECRET_OF_CONTAINER = /PASS|SECRET|TOKEN|KEY$/i;
/** Matches the keys of the target file whose values are hidden in error messages. */
export const SECRET_SETTING = /^(headers|authorization|cookie|(.*_)?(secret|password))$/i;

/**
 * Matches the names of secret fields. A bare `token` or `key` does not match, because it is often data, such as a card
 * token or a product key.
 */
const SECRET_FIELDS = [
  /secret(?!ar)|credential|mnemonic|connection_?string|seed_?phrase|^_?csrf|^(authorization|cookie)$/,
  /(api|access|auth|priv(ate)?|sign(ing|ature)?|cryption|hmac|master|licen[cs]e|subscription|session|shared|webhook)_?key/,
  /(^|_)(aes|ssh|rsa|pgp|tls|app|admin|server|consumer)_?keys?$|^accountkey$/,
  /(api|access|auth|private|refresh|session|id|bearer|security|[cx]srf|authenticity|reset|middleware)_?token/,
  /(^|_)(jwt|pwd|psk|passcode|assertion|code_verifier|saml_?response|(recovery|backup)_codes?|(db|smtp|mail|user)_pass)$/,
];
/** Matches metadata about a secret, such as `token_type` or `password_changed_at`, which is not secret itself. */
const ABOUT_A_SECRET = /idempot|_(type|name|at|in|ttl|length|url|uri|header|prefix|enabled|required|status|version)$/;
const OF_A_CARD = [
  /(^|_)(m?pin|[th]?otp|cv[cvn]2?|csc)(_?(code|number|value|token|confirm(ation)?))?$|card_?number/,
  /(card|(^|_)cc)s?_((\d+|details|data|info)_)*(number|num|no|nr|pan)$/,
  /(^|_)(verif(y|ication)|security|auth(ori[sz]ation|entication|enticator)?|access|log_?in|sign_?in|sms|e?mail|pass)_?code$/,
  /(^|_)(mfa|2fa|factor|one_?time|activation|reset|pairing|challenge|unlock|device|magic|card)_?code$/,
];
/**
 * Matches fields such as `code`, which are secret only in a login. Elsewhere they identify a coupon, a country, a
 * booking, or an error.
 */
const CODE_OF_A_LOGIN = /(^|[.[])(code|token|ticket|confirm(ation)?_?code)\]?$/i;
const LOGIN_PATH =
  /(^|_)(o?auth|oidc|sso|log_?in|sign_?in|session|callback|token|verif|confirm|activat|reset|recover|magic|challenge|t?otp|2fa|mfa|(two_?)?factor|passw|unlock|pair)/;
const OF_A_SHOP = /coupon|promo|discount|voucher|referral|product|countr|currenc/;
/** Tokens that identify a card, a page, or a request, and are not credentials. */
export const DATA_TOKEN = /card|pay|source|client|request|idempot|dedup|page|next/;
const PLAIN_NUMBER =
  /(^|_)((uu)?id|amount|price|total|sum|balance|cost|fee|tax|cent|credit|point|quantity|qty|stock|count|limit|attempt|size|length|order|invoice|sku|year|zip|port|status|version|expire|timeout|second|ms)s?(_minor)?$|(error|status|coupon|promo|country|zip|postal|product)_?code$/;
const SECRET_PARAMETER = /^(key|auth|sig|hmac)$|(token|signature)$/;

export const isSecretField = onceForText((name: string): boolean => {
  const words = snakeCased(name);
  if (ABOUT_A_SECRET.test(words)) return false;
  return PASSWORD_FIELD.test(name) || CSRF_NAME.test(name) || SECRET_FIELDS.some((one) => one.test(words));
});

/** Whether the field holds a PIN, a one-time code, or a card's number or security code. */
export const isCardField = onceForText((name: string): boolean => OF_A_CARD.some((one) => one.test(snakeCased(name))));

export function isSecretOrCardField(name: string): boolean {
  return isSecretField(name) || isCardField(name);
}

/** Whether the field holds a secret token, such as `invite_token`. */
export const isTokenField = onceForText((name: string): boolean => {
  const words = snakeCased(name.replace(/.*\//, ""));
  return /(token|secret)$/.test(words) && !DATA_TOKEN.test(words);
});

/** Whether the field holds an amount, a count, or an id. Its value is not redacted, even if it equals a PIN. */
export function isPlainNumberName(name: string): boolean {
  return PLAIN_NUMBER.test(snakeCased(name));
}

export function isCodeField(name: string): boolean {
  return CODE_OF_A_LOGIN.test(name);
}

/** `name` is a path, or the name of a GraphQL operation. */
export function isAboutLogin(name: string): boolean {
  const words = snakeCased(name);
  return LOGIN_PATH.test(words) && !OF_A_SHOP.test(words);
}

/** Whether a URL query parameter with this name holds a secret. */
export function isSecretParameter(name: string): boolean {
  return isSecretField(name) || (SECRET_PARAMETER.test(snakeCased(name)) && !/idempot/i.test(name));
}

export function isSecretHeader(name: string): boolean {
  return SECRET_HEADER.test(name) && !/idempot|^access-control-|-authenticate$|^:/i.test(name);
}

/** Whether the name suggests a credential. If `isHeader` is false, it is the name of a field or a column. */
export function isSecretName(name: string, isHeader: boolean): boolean {
  return isHeader ? SECRET_HEADER.test(name) && !PUBLIC_HEADER.test(name) : SECRET_COLUMN.test(name);
}
