/** Asks a service that `init` has started at which of the possible paths it serves each route of its code. */
import { isDestructive } from "./openapi/meaning.ts";
import type { Route } from "./project/routes.ts";
import { sendCounted, type Traffic } from "./traffic.ts";

const ROUTES_MAX = 40;

/** Without the routes that it does not serve, such as those of a mock. All of them if it serves none. */
export async function servedRoutes(traffic: Traffic, routes: readonly Route[]): Promise<readonly Route[]> {
  const known = new Map<string, string | null>();
  /** The text of a 404, without the path. Null: another response. */
  const notFound = async (route: string): Promise<string | null> => {
    const path = route.replaceAll(/\{\w*\}/g, "1");
    if (!known.has(path)) {
      const headers = { "content-type": "application/json" };
      const outcome = await sendCounted(traffic, { method: "POST", path, headers, body: "{}" });
      const isMissing = outcome.kind === "responded" && [404, 405].includes(outcome.status);
      known.set(path, isMissing ? outcome.body.text.replaceAll(path.slice(1), "").replaceAll(/\d/g, "") : null);
    }
    return known.get(path) ?? null;
  };
  const usual = await notFound("/idemproof-no-such-path");
  const served: Route[] = [];
  for (const route of routes.slice(0, ROUTES_MAX)) {
    for (const path of [route.path, ...route.otherPaths]) {
      const text = isDestructive({ method: "POST", ownPath: path, operation: {} }) ? null : await notFound(path);
      // The route itself may say that it found no such resource.
      if (text !== null && (text === usual || !path.includes("{"))) continue;
      served.push({ ...route, path });
      break;
    }
  }
  return served.length === 0 ? routes : [...served, ...routes.slice(ROUTES_MAX)];
}
