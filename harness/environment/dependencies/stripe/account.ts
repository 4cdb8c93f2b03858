/** Keys and objects belong to one Stripe account (https://docs.stripe.com/error-low-level). */
import type { IncomingHttpHeaders } from "node:http";

/** An account has several keys, such as `sk_test_shop` and `rk_test_shop`. */
const KIND_OF_KEY = /^[srp]k_(test|live)_/;
/** The keys that Stripe issues for one account begin alike. */
const ISSUED = /^(5\w{16})\w{60,}$/;

/** Equal for the calls of one account. With `hasOneAccount`, only a header can choose another one. */
export function accountOf(headers: IncomingHttpHeaders, hasOneAccount: boolean): string {
  const connected = headers["stripe-account"] ?? headers["stripe-context"];
  if (connected) return `connected ${connected}`;
  if (hasOneAccount) return "";
  const [scheme = "", credentials = ""] = (headers.authorization ?? "").split(/\s+/);
  const key = /^basic$/i.test(scheme) ? Buffer.from(credentials, "base64").toString().replace(/:.*/s, "") : credentials;
  return key.replace(KIND_OF_KEY, "").replace(ISSUED, "$1");
}
