/** The customer, who pays what a response of the target asks for, and whose browser then returns. */
import type { OpenPayment } from "../../environment/dependencies/news-feed.ts";
import type { Headers, HttpRequest, Outcome } from "../../model/target/operation.ts";
import { type Cookies, cookiesIn, cookiesSentIn, withCookies } from "./cookies.ts";

/** What the browser did before it left for the payment. */
export interface Visit {
  /** Of the operation's setup: `sessions.cookiesOf(marker)`. */
  readonly cookies: Cookies;
  /** Of its caller: `sessions.headersOf(caller)`. Only their cookies are used. */
  readonly callerHeaders: Headers;
  readonly request: Pick<HttpRequest, "headers">;
  readonly response: Outcome | undefined;
}

/** `response` is the body that the customer's browser got. A payment intent without its secret there stays open. */
export function paidAfter<Paid extends object>(
  response: string,
  payments: readonly (Pick<OpenPayment, "clientSecret"> & { pay(): Paid | null })[],
): readonly Paid[] {
  return payments.flatMap(({ clientSecret, pay }) =>
    clientSecret === null || response.includes(clientSecret) ? (pay() ?? []) : [],
  );
}

/** The return page with the cookies of the visit. A setup may log in as someone else, so its cookies count least. */
export function returnRequest(back: HttpRequest, { cookies, callerHeaders, request, response }: Visit): HttpRequest {
  const ofResponse = cookiesIn(response?.kind === "responded" ? response.headers : {});
  return withCookies(back, cookies, cookiesSentIn(callerHeaders), cookiesSentIn(request.headers), ofResponse);
}
