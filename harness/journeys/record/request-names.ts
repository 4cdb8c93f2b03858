/** Names the route of each recorded request, and finds its entries in the user's files. */

import { type JourneyFile, plainRoute } from "../../model/target/journeys.ts";
import { handlerRoutesOf } from "./handler-routes.ts";
import type { Exchanged } from "./record-test.ts";
import { idWordsOf, itemWordsOf, routeOf } from "./route-names.ts";
import { type RequestNames, upgradedNames, upgradedSuiteNames } from "./upgrade-names.ts";

/** What the snapshot and the answers say about a request. */
interface Listing {
  /** The name of its line in the snapshot. Several routes can share one. Print it only with `withoutEnvironment`. */
  readonly snapshotLine: string;
  /** The lines of the snapshot and the answers that are about it, in the form of `plainRoute`. */
  readonly entries: readonly string[];
  /** The user's answer, as the file has it. */
  readonly givenAnswer: string | undefined;
  /** The snapshot accepts that its repeat runs again. */
  readonly isAccepted: boolean;
}

export type RouteNames = Pick<RequestNames, "route" | "alias"> & Listing;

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
): readonly (One & RouteNames & Pick<RequestNames, "withItem">)[] {
  const named = all.map((one) => ({ one, ...namesOf(one, all, file) }));
  const withTheirRoutes = (listed: readonly string[]): readonly string[] => [
    ...listed,
    ...named.flatMap(({ route, names }) =>
      names.some((one) => listed.includes(plainRoute(one))) ? plainRoute(route) : [],
    ),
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
  const routes = handlerRoutesOf(
    named.map(({ one, route }) => ({ ...one, route })),
    { kept: withTheirRoutes(kept), allowed: withTheirRoutes(allowed) },
  );
  return named.map(({ one, route: unsplit, withItem, names, alias }, index) => {
    const route = routes[index] ?? unsplit;
    if (route === unsplit) return { ...one, route, alias, withItem, ...listingOf(route, file, names) };
    return { ...one, route, alias, withItem: `${withItem} ${route}`, ...listingOf(route, file) };
  });
}

/** Names a request's route, such as `PUT /cart/items/:id`. */
export function namesOf(one: Exchange, all: readonly Exchange[], file: Settings): RequestNames {
  const { request, pathTokens, inSuite } = one;
  if (inSuite) return upgradedSuiteNames(inSuite, routesIn(file));
  const isIdWord = idWordsOf(one, all.slice(0, all.indexOf(one)));
  const isItem = itemWordsOf(one, all);
  const route = routeOf(request, (...word) => isIdWord(...word) || isItem(...word), pathTokens);
  return upgradedNames(one, { route, withItem: routeOf(request, isIdWord, pathTokens) }, isIdWord, routesIn(file));
}

/** Of several `names`, the first that has a line or an answer counts. */
export function listingOf(route: string, file: Settings, names: readonly string[] = [route]): Listing {
  const { saved = {}, accepted = {}, routes = {} } = file;
  const answers = new Map(Object.entries(routes).map(([name, answer]) => [plainRoute(name), answer]));
  const entries = [...new Set(names.map(plainRoute))].filter((name) => saved[name] || answers.has(name));
  return {
    snapshotLine: names.find((name) => saved[plainRoute(name)]) ?? route,
    entries,
    givenAnswer: entries.map((name) => answers.get(name)).find(Boolean),
    isAccepted: entries.some((name) => accepted[name]),
  };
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
