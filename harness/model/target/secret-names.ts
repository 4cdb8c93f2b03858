/** Which names of fields, parameters, headers, and cookies show that their value is a secret. */

export const PASSWORD_FIELD = /passw|passphrase|^(pwd|pass)$/i;
/** The name of a field, a header, or a cookie that holds a token against cross-site request forgery. */
export const CSRF_NAME = /([cx]srf|authenticity|requestverification|forgery)[\w-]*token$|[cx]srf$|^_token$/i;
export const SESSION_COOKIE = /sess|sid|auth|token|jwt|remember|[cx]srf/i;

/** A plain `token` or `key` in a body is often data, such as a card token or the key of a product. */
const SECRET_FIELDS = [
  /secret(?!ar)|credential|mnemonic|connection_?string|seed_?phrase|^_?csrf|^(authorization|cookie)$/,
  /(api|access|auth|priv(ate)?|sign(ing|ature)?|cryption|hmac|master|licen[cs]e|subscription|session|shared|webhook)_?key/,
  /(^|_)(aes|ssh|rsa|pgp|tls|app|admin|server|consumer)_?keys?$|^accountkey$/,
  /(api|access|auth|private|refresh|session|id|bearer|security|[cx]srf|authenticity|reset|middleware)_?token/,
  /(^|_)(jwt|pwd|psk|passcode|assertion|code_verifier|saml_?response|(recovery|backup)_codes?|(db|smtp|mail|user)_pass)$/,
];
/** `token_type` and `password_changed_at` say something about a secret, and hold none. */
const ABOUT_A_SECRET = /idempot|_(type|name|at|in|ttl|length|url|uri|header|prefix|enabled|required|status|version)$/;
const OF_A_CARD = /(^|_)(pin|otp|cv[cv]2?)(_?code)?$|card_?number/;
const SECRET_PARAMETER = /^(key|auth|sig|hmac)$|(token|signature)$/;
const SECRET_HEADER = /auth|token|secret|cookie|key|passw|session|signature|credential|jwt/i;

export function isSecretField(name: string): boolean {
  const words = snakeCased(name);
  if (ABOUT_A_SECRET.test(words)) return false;
  return PASSWORD_FIELD.test(name) || CSRF_NAME.test(name) || SECRET_FIELDS.some((one) => one.test(words));
}

/** A PIN, a one-time code, or a number on a card. */
export function isCardField(name: string): boolean {
  return OF_A_CARD.test(snakeCased(name));
}

/** In the query of a URL. */
export function isSecretParameter(name: string): boolean {
  return isSecretField(name) || (SECRET_PARAMETER.test(snakeCased(name)) && !/idempot/i.test(name));
}

export function isSecretHeader(name: string): boolean {
  return SECRET_HEADER.test(name) && !/idempot|^access-control-|-authenticate$|^:/i.test(name);
}

/** `user_api_key` for `user[apiKey]`. */
export function snakeCased(name: string): string {
  return name
    .replaceAll(/(?<=[a-z])(?=[A-Z])|\W+/g, "_")
    .replace(/_$/, "")
    .toLowerCase();
}
