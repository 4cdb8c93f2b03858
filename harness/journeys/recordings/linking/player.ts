import { parseJson, valueAt } from "../../../core/json.ts";
import type { Reply } from "../../../http/actions/offers.ts";
import { isAboutAccount, isLogin } from "../../../http/actions/request/routes.ts";
import { isLoginPath } from "../../../http/samples/route-words.ts";
import { REDIRECTS, type Sample } from "../../../http/samples/sample.ts";
import { meantStatus } from "../../../model/target/inner-error.ts";

const PASSWORD_INPUT = /<input\b[^>]*\btype=["']?password/i;

/**
 * Whether the request succeeded. A form redirects on success, but also to the login page. It can refuse with 200 by
 * showing itself again, and GraphQL refuses with 200 too.
 */
export function hasWorked(request: Sample, { status, headers, body }: Reply): boolean {
  const isSignUp = isAboutAccount(request) && !isLogin(request);
  if (REDIRECTS.includes(status)) return isSignUp || !isLoginPath(headers["location"] ?? "");
  if (isLogin(request) && PASSWORD_INPUT.test(body)) return false;
  const meant = meantStatus({ status, body: { text: body } });
  return meant >= 200 && meant < 300 && valueAt(parseJson(body), "/errors/0/message") === undefined;
}

export function refusesCaller(reply: Reply): boolean {
  return [401, 403, 419].includes(reply.status) || isLoginPath(reply.headers["location"] ?? "");
}
