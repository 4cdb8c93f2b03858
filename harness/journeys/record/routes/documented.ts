/** Lists the writing routes in the OpenAPI document that the running service serves. */

import { sendOnce } from "../../../http/burst/send-once.ts";
import { routeFinder } from "../../../model/target/route-match.ts";
import { routePath } from "../../../model/target/route-path.ts";
import { type ServiceRoute, WRITING_METHODS } from "../../../model/target/service-routes.ts";
import { BYTES_MAX, listOf, mapOf, pathIn, readDocument } from "../../../service/openapi/document.ts";
import { USUAL_PATHS } from "../../../service/openapi/usual-paths.ts";
import type { Written } from "../../../service/openapi/written.ts";
import type { RunContext } from "../../../service/run-context.ts";
import type { RestorableTarget } from "../../play/service/restorable-target.ts";
import { QUIET_MS } from "../../play/service/waits.ts";
import { changedRows } from "../../play/state/checkpoint.ts";

/** The timeout is long, because a service may build its OpenAPI document at the first request. */
const TIMEOUT_MS = 20_000;
/** The longest path prefix under which to look for the document, as in `/shop/api/v1`. */
const PREFIX_SEGMENTS_MAX = 3;

/**
 * Fetches the OpenAPI document, and undoes any writes that the fetch causes. Do not call this during a trial. `sent`
 * has the method and path of each recorded request. Those paths suggest where to look, such as under `/api`.
 */
export async function documentedRoutes(
  { running, signal, target: { routesInCode } }: RunContext,
  target: RestorableTarget,
  sent: readonly string[],
): Promise<readonly ServiceRoute[] | undefined> {
  const [[url], hints] = [running.urls, routesInCode?.().documentPaths];
  // Do not probe a Node.js or Python server without a known framework, because it may crash at an unknown path.
  if (url === undefined || (hints === undefined && running.lineHook?.isLoaded)) return undefined;
  await target.waits.untilUp();
  const before = await target.state.checkpoint();
  const routes = await target.gate.asking(() => routesServedBy(url, hints ?? [], sent, signal));
  await target.waits.settle(QUIET_MS);
  if (changedRows(before, await target.state.checkpoint()).length > 0) await target.state.restore(before);
  return routes;
}

export async function routesServedBy(
  url: URL,
  hints: readonly string[],
  sent: readonly string[],
  signal: AbortSignal,
): Promise<readonly ServiceRoute[] | undefined> {
  const prefixes = prefixesOf(sent);
  const paths = [hints, USUAL_PATHS].flatMap((all) => prefixes.flatMap((prefix) => all.map((one) => prefix + one)));
  for (const path of new Set(paths)) {
    const request = { method: "GET", path, headers: { accept: "application/json, */*" }, body: "" };
    const outcome = await sendOnce(url, request, { timeoutMs: TIMEOUT_MS, bytesMax: BYTES_MAX, signal });
    if (outcome.kind !== "responded" || outcome.status === 429) return undefined;
    if (outcome.status !== 200) continue;
    // Some services return their home page for every path.
    const document = await readDocument(path, Buffer.from(outcome.body.text)).catch(() => undefined);
    if (document) return routesOf(document.root, prefixes, sent);
  }
  return undefined;
}

/** Returns the path prefixes to try: the empty one, and those that most requests share. */
function prefixesOf(sent: readonly string[]): readonly string[] {
  const paths = sent.map((line) => line.replace(/^\S+ /, "").replace(/\?.*/s, ""));
  const starts = paths.flatMap((path) => {
    const segments = path.split("/").slice(1, -1).slice(0, PREFIX_SEGMENTS_MAX);
    return segments.map((_, last) => `/${segments.slice(0, last + 1).join("/")}`);
  });
  const isShared = (prefix: string): boolean => 2 * starts.filter((one) => one === prefix).length > paths.length;
  return ["", ...[...new Set(starts)].filter(isShared)];
}

/**
 * Lists the document's routes. It tries several base paths, and keeps the one that matches the most recorded requests.
 * The base path in the document's `servers` may be wrong here, because it may belong to a reverse proxy.
 */
function routesOf(root: Written, prefixes: readonly string[], sent: readonly string[]): readonly ServiceRoute[] {
  const bases = [...listOf(root["servers"]).map((one) => pathIn(mapOf(one)["url"])), ...prefixes];
  const lists = bases.map((base) => {
    const routes = Object.entries(mapOf(root["paths"])).flatMap(([path, item]) =>
      WRITING_METHODS.filter((method) => method.toLowerCase() in mapOf(item)).map((method) => ({
        route: `${method} ${routePath(`${base}/${path}`)}`,
      })),
    );
    const find = routeFinder(routes);
    return { routes, served: sent.filter((line) => find(line, "exact").length > 0).length };
  });
  return lists.reduce((best, one) => (one.served > best.served ? one : best)).routes;
}
