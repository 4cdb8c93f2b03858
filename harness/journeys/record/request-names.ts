/** Names the route of a recorded request. It also finds the name that earlier releases gave that route. */

import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { handlerRoutesOf } from "./handler-routes.ts";
import type { Exchanged } from "./record-test.ts";
import { formerIdWords, idWordsOf, itemWordsOf, routeOf, withFormerIds } from "./route-names.ts";

export interface RouteNames {
  readonly route: string;
  /**
   * The route's name in earlier releases, which a saved snapshot may still use.
   * Never print it, because it may contain a secret token.
   */
  readonly formerRoute: string;
  /** The route's name in earlier releases with secret tokens masked, which is safe to print. */
  readonly formerName: string;
}

type Exchange = Pick<Exchanged, "request" | "before" | "settled" | "way" | "pathTokens" | "inSuite">;
type Settings = Pick<
  JourneyFile,
  "saved" | "accepted" | "routes" | "sentBy" | "differentRequest" | "deliveryFields"
> & {
  readonly failingRoutes?: readonly string[];
};

/** Adds the routes of known and saved failures to the settings, so that those routes keep their names. */
export function withFailingRoutes(file: JourneyFile, failingRoutes: readonly string[]): JourneyFile & Settings {
  return failingRoutes.length === 0 ? file : { ...file, failingRoutes };
}

export function withNames<One extends Exchange & Pick<Exchanged, "outcome" | "steps">>(
  all: readonly One[],
  file: Settings,
): readonly (One & ReturnType<typeof namesOf>)[] {
  const named = all.map((one) => ({ ...one, ...namesOf(one, all, file) }));
  const withRenamed = (names: readonly string[]): readonly string[] => [
    ...names,
    ...named.flatMap(({ route, formerRoute }) => (names.includes(plainRoute(formerRoute)) ? plainRoute(route) : [])),
  ];
  // A snapshot line with several values already checks each handler of its route, so that route is not split.
  const allowed = [
    ...Object.keys(file.routes ?? {}).filter((route) => file.routes?.[route] === "allowed"),
    ...Object.keys(file.accepted ?? {}).filter((route) => file.saved?.[route]?.length === 1),
  ].map(plainRoute);
  const kept = [
    ...routesIn(file).filter((route) => !allowed.includes(route)),
    ...routesIn({ ...file, saved: {}, routes: {} }),
  ];
  const routes = handlerRoutesOf(named, { kept: withRenamed(kept), allowed: withRenamed(allowed) });
  return named.map((one, index) => {
    const route = routes[index] ?? one.route;
    return route === one.route ? one : { ...one, route, formerRoute: route, withItem: `${one.withItem} ${route}` };
  });
}

/**
 * Names a request's route, such as `PUT /cart/items/:id`.
 * In the result, `withItem` keeps the word that selects the row, as in `PUT /cart/items/mug`.
 */
export function namesOf(one: Exchange, all: readonly Exchange[], file: Settings): RouteNames & { withItem: string } {
  const { request, pathTokens, inSuite } = one;
  if (inSuite) {
    const { formerRoute, wordedRoute = inSuite.route } = inSuite;
    const staysOlder = !isNamedIn(file, wordedRoute) && isNamedIn(file, inSuite.route);
    const route = staysOlder ? inSuite.route : wordedRoute;
    return { route, withItem: route, formerRoute, formerName: formerRoute };
  }
  const isIdWord = idWordsOf(one, all.slice(0, all.indexOf(one)));
  const isItem = itemWordsOf(one, all);
  const route = routeOf(request, (...word) => isIdWord(...word) || isItem(...word), pathTokens);
  const withItem = routeOf(request, isIdWord, pathTokens);
  const wasId = route === withItem ? formerIdWords(one.settled) : isIdWord;
  const older = {
    route: withFormerIds(route),
    withItem: withFormerIds(withItem),
    formerRoute: withoutEnvironment(withFormerIds(route === withItem ? routeOf(request, wasId) : withItem)),
    formerName: withFormerIds(routeOf(request, wasId, pathTokens)),
  };
  // Keep the route's name from earlier releases if the user's files use it. The snapshot describes each state by the
  // names of the routes that lead to it. With a new name, the saved states would no longer match.
  const staysOlder = !isNamedIn(file, route) && (isNamedIn(file, older.route) || isNamedIn(file, older.formerRoute));
  if (older.route === route || staysOlder) return older;
  return { route, withItem, formerRoute: withoutEnvironment(older.route), formerName: older.route };
}

function isNamedIn(file: Settings, route: string): boolean {
  return routesIn(file).includes(plainRoute(route));
}

function routesIn({
  saved,
  routes,
  sentBy,
  differentRequest,
  deliveryFields,
  failingRoutes = [],
}: Settings): readonly string[] {
  const named = Object.keys({ ...saved, ...routes, ...sentBy, ...differentRequest, ...deliveryFields });
  return [...named, ...failingRoutes].map(plainRoute);
}
