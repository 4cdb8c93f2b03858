/** Compares the routes of a service with the requests of its tests, and with the snapshot. */
import { grouped } from "../../../core/grouped.ts";
import type { RouteList } from "../../../model/run/route-list.ts";
import { differInPrefix, namesOf, routeFinder, shapeOf } from "../../../model/target/route-match.ts";
import type { DeclaredRoute, RouteOrigin, ServiceRoute } from "../../../model/target/service-routes.ts";
import { routesBeside } from "../../../model/target/untested.ts";

export interface Listed {
  readonly from: RouteOrigin;
  readonly routes: readonly ServiceRoute[];
  /** Messages that say which routes the list leaves out. */
  readonly uncounted?: readonly string[];
}

export interface SentRequest {
  /** The request's method and path, such as `POST /orders/7/pay`. */
  readonly line: string;
  /** The status of the response. It is absent if this run did not send the request. */
  readonly status?: number;
}

export interface Knowledge {
  readonly sent: readonly SentRequest[];
  /** The routes that the user has marked as `untested`. */
  readonly marked: readonly string[];
  /**
   * The routes that the test is expected to send. If the test omits one, a separate check prevents a pass. So this file
   * does not report that route as new too.
   */
  readonly expected: readonly string[];
  /** The routes that the snapshot lists as unreached. */
  readonly saved: readonly string[];
  /** With `--since`: the routes that were added to the snapshot's `unreached` list after the given commit. */
  readonly newlyListed?: readonly string[] | undefined;
}

/**
 * These statuses may mean that the request matched no route. So a request with such a status tests a route only if its
 * path matches exactly. Other requests may differ from their route by a prefix such as `/api`.
 */
const NO_ROUTE = [404, 405];

/**
 * Lists the routes that no test sends. A route is marked as new if the snapshot does not have it. Routes come from the
 * router, from OpenAPI, or from the source code, and each origin gives a different list. So only routes in `basis` can
 * be new: `basis` is the current list from the origin that the snapshot used.
 */
export function unreachedIn(listed: Listed, basis: Listed | undefined, known: Knowledge): RouteList["unreached"] {
  const added = basis ? addedTo(basis, known) : [];
  const marked = namedBy(known.marked, listed);
  const newlyListed = new Set(known.newlyListed?.map(shapeOf));
  const isAdded = (route: string): boolean =>
    added.some((one) => (basis?.from === listed.from ? one === route : differInPrefix(one, route)));
  return withoutSent(listed, known.sent).map((one) => ({
    route: one.route,
    isNew: !marked.has(one) && isAdded(one.route),
    ...(marked.has(one) && { isMarked: true as const }),
    ...(namesOf(one).some((name) => newlyListed.has(shapeOf(name))) && { isNewlyListed: true as const }),
    ...(one.code && { code: one.code }),
  }));
}

/** Lists the accepted writing requests that match no route in the list. */
export function unlistedAmong<One extends SentRequest>(sent: readonly One[], { routes }: Listed): readonly One[] {
  const find = routeFinder(routes);
  return sent.filter(
    ({ line, status = 400 }) => /^(POST|PUT|PATCH|DELETE) /.test(line) && status < 400 && !find(line, "prefixed")[0],
  );
}

/**
 * Lists the routes found in the source code.
 * If the project has several programs, it keeps only the programs whose routes match the most recorded requests.
 */
export function listOfSource(all: readonly DeclaredRoute[], sent: readonly SentRequest[]): Listed {
  const programs = [...grouped(all, ({ program }) => program)].map(([folder, routes]) => {
    const find = routeFinder(routes);
    return { folder, served: sent.filter(({ line }) => find(line, "prefixed").length > 0).length };
  });
  const most = Math.max(0, ...programs.map(({ served }) => served));
  const others = programs.flatMap(({ folder, served }) => (folder && served < most ? folder : []));
  return {
    from: "source",
    routes: all.filter(({ program = "" }) => !others.includes(program)),
    uncounted: others.map((one) => `the routes in ${one} are not counted, because it seems to be another program`),
  };
}

function withoutSent({ from, routes }: Listed, sent: readonly SentRequest[]): readonly ServiceRoute[] {
  const find = routeFinder(routes);
  const usual = from === "source" ? "any" : "prefixed";
  const reached = new Set(
    sent.flatMap(({ line, status = 0 }) => find(line, NO_ROUTE.includes(status) ? "exact" : usual)),
  );
  return routes.filter((one) => !reached.has(one));
}

/**
 * Finds the routes that these names refer to. A name may be a route or a request, and may lack a prefix such as `/api`.
 */
function namedBy(names: readonly string[], { routes }: Listed): ReadonlySet<ServiceRoute> {
  const find = routeFinder(routes);
  const withBraces = (route: string): string => route.replaceAll(/\/:(\w+)/g, "/{$1}");
  return new Set(
    names.flatMap((name) => {
      const same = routes.filter(({ route }) => shapeOf(route) === shapeOf(name));
      const found = same.length > 0 ? same : find(name, "prefixed");
      if (found.length > 0) return found;
      return routes.filter(({ route }) => routesBeside([withBraces(route)], [withBraces(name)]).length === 0);
    }),
  );
}

function addedTo(basis: Listed, { sent, marked, expected, saved }: Knowledge): readonly string[] {
  const answered = namedBy([...marked, ...expected], basis);
  const [before, now] = [new Set(saved.map(shapeOf)), new Set(basis.routes.flatMap(namesOf).map(shapeOf))];
  // A route is not new if it has only gained or lost a prefix, as when `/orders` becomes `/api/orders`.
  // Each saved route that has disappeared can be matched with only one current route.
  const gone = saved.filter((one) => !now.has(shapeOf(one)));
  const hasMoved = (route: string): boolean => {
    const at = gone.findIndex((one) => differInPrefix(one, route));
    return at >= 0 && gone.splice(at, 1).length > 0;
  };
  return withoutSent(basis, sent)
    .filter(
      (one) => !namesOf(one).some((name) => before.has(shapeOf(name))) && !answered.has(one) && !hasMoved(one.route),
    )
    .map(({ route }) => route);
}
