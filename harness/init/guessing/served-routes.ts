/** Probes a service that `init` started, to find out which of its possible paths each route in the code really has. */

import { ranked } from "../../http/samples/sample.ts";
import { probeRoute, type Traffic } from "../../http/traffic.ts";
import type { Route } from "../../service/source/routes.ts";
import { isDestructive } from "../openapi/meaning.ts";

const ROUTES_MAX = 40;

/** Drops the routes that the service does not serve, such as a mock's routes. Returns all routes if it serves none. */
export async function servedRoutes(traffic: Traffic, routes: readonly Route[]): Promise<readonly Route[]> {
  const responses = new Map<string, string>();
  /**
   * Removes the path and all digits (such as a time) from the response, so that responses to unknown paths are equal.
   */
  const responseAt = async (route: string): Promise<string> => {
    const path = route.replaceAll(/\{\w*\}/g, "1");
    if (!responses.has(path)) {
      const { status, text } = await probeRoute(traffic, path);
      responses.set(path, `${status} ${text.replaceAll(path.slice(1), "").replaceAll(/\d/g, "")}`);
    }
    return responses.get(path) ?? "";
  };
  const usual = await responseAt("/idemproof-no-such-path");
  // A 404 that differs from the usual one means that the route exists, but did not find the resource.
  const isMissing = (response: string): boolean =>
    response.startsWith("405") || (response.startsWith("404") && (response === usual || !usual.startsWith("404")));
  const maySend = (path: string): boolean => !isDestructive({ method: "POST", ownPath: path, operation: {} });
  const found = new Map<Route, string>();
  for (const route of ranked(routes.slice(0, ROUTES_MAX), ({ path }) => Number(!maySend(path)))) {
    const paths = [route.path, ...route.otherPaths];
    // A destructive route is not probed. Its path probably has the same prefix as the served routes.
    const isUnlike = (path: string): boolean =>
      ![...found.values()].some((one) => one.split("/")[1] === path.split("/")[1]);
    for (const path of maySend(route.path) ? paths : ranked(paths, (one) => Number(isUnlike(one)))) {
      if (maySend(path) && isMissing(await responseAt(path))) continue;
      found.set(route, path);
      break;
    }
  }
  const served = routes.filter((one) => found.has(one)).map((one) => ({ ...one, path: found.get(one) ?? one.path }));
  return served.length === 0 ? routes : [...served, ...routes.slice(ROUTES_MAX)];
}
