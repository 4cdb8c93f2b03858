/**
 * Updates a request's path after a 307 or 308 redirect. A run does not follow redirects, so the target file needs the
 * final path.
 */

import { isLoginPath } from "../../http/samples/route-words.ts";
import type { Exchange } from "../../operations/detect/client.ts";

/** Matches an id in a path. A redirect to a path with a new id applies to only one request. */
const ID = /^\d+$|^(?=.*\d).{8,}$/;

/**
 * `written` is the path with its placeholders. Returns undefined unless the response redirects to a stable path of the
 * service at `url`.
 */
export function movedPath(
  written: string,
  { path, answer }: Pick<Exchange, "path" | "answer">,
  url: URL | undefined,
): string | undefined {
  const { location } = answer.headers;
  if (![307, 308].includes(answer.status) || location === undefined || url === undefined) return undefined;
  const base = url.pathname.replace(/\/$/, "");
  const from = new URL(`${url.origin}${base}${path}`);
  if (!URL.canParse(location, from.href)) return undefined;
  const to = new URL(location, from);
  if (to.origin !== url.origin || !to.pathname.startsWith(`${base}/`) || to.pathname === from.pathname)
    return undefined;
  const [route = ""] = written.split("?");
  const query = written.slice(route.length);
  if (to.pathname === `${from.pathname}/`) return `${route}/${query}`;
  if (`${to.pathname}/` === from.pathname) return `${route.slice(0, -1)}${query}`;
  const hasNewId = to.pathname.split("/").some((part) => ID.test(part) && !from.pathname.split("/").includes(part));
  if (route.includes("${") || hasNewId || to.search !== from.search || isLoginPath(to.pathname)) return undefined;
  return `${to.pathname.slice(base.length)}${query}`;
}
