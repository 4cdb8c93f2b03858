/**
 * Simulates a customer who makes the payment that a response asks for, and whose browser then opens the return page.
 */

import { type Cookies, cookiesIn, cookiesSentIn, withCookies } from "../../../http/cookies.ts";
import type { Headers, HttpRequest, Outcome } from "../../../model/target/operation.ts";
import type { OpenPayment } from "../../../service/mocks/news-feed.ts";

/** The cookies and the last request of the simulated browser before it went to the payment page. */
export interface Visit {
  /** The cookies from the operation's setup: `sessions.cookiesOf(marker)`. */
  readonly cookies: Cookies;
  /** The caller's headers: `sessions.headersOf(caller)`. Only their cookies are used. */
  readonly callerHeaders: Headers;
  readonly request: Pick<HttpRequest, "headers">;
  readonly response: Outcome | undefined;
}

/**
 * Pays the open payments. A payment intent is paid only if `response`, the body that the browser got, has its client
 * secret.
 */
export function paidAfter<Paid extends object>(
  response: string,
  payments: readonly (Pick<OpenPayment, "clientSecret"> & { pay(): Paid | null })[],
): readonly Paid[] {
  return payments.flatMap(({ clientSecret, pay }) =>
    clientSecret === null || response.includes(clientSecret) ? (pay() ?? []) : [],
  );
}

/**
 * Adds the visit's cookies to the return request. Setup cookies have the lowest priority, because a setup may log in as
 * another user.
 */
export function returnRequest(back: HttpRequest, { cookies, callerHeaders, request, response }: Visit): HttpRequest {
  const ofResponse = cookiesIn(response?.kind === "responded" ? response.headers : {});
  return withCookies(back, cookies, cookiesSentIn(callerHeaders), cookiesSentIn(request.headers), ofResponse);
}
