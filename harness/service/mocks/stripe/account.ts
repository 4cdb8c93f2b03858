/**
 * Identifies the Stripe account of a call, because idempotency keys and objects are scoped per account
 * (https://docs.stripe.com/error-low-level).
 */
import type { IncomingHttpHeaders } from "node:http";

/**
 * Matches the type prefix of an API key. It is removed, so that `sk_test_shop` and `rk_test_shop` count as one account.
 */
const KIND_OF_KEY = /^[srp]k_(test|live)_/;
/** Captures the prefix that all real keys of one Stripe account share. */
const ISSUED = /^(5\w{16})\w{60,}$/;

/** An id of the account that makes a call. With `hasOneAccount`, only a header can select another account. */
export function accountOf(headers: IncomingHttpHeaders, hasOneAccount: boolean): string {
  const connected = headers["stripe-account"] ?? headers["stripe-context"];
  if (connected) return `connected ${connected}`;
  if (hasOneAccount) return "";
  const [scheme = "", credentials = ""] = (headers.authorization ?? "").split(/\s+/);
  const key = /^basic$/i.test(scheme) ? Buffer.from(credentials, "base64").toString().replace(/:.*/s, "") : credentials;
  return key.replace(KIND_OF_KEY, "").replace(ISSUED, "$1");
}
