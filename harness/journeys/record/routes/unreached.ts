/** Compares the routes of a service with the requests of its tests, and with the snapshot. */
import { grouped } from "../../../core/grouped.ts";
import type { RouteList } from "../../../model/run/route-list.ts";
import { differInPrefix, namesOf, routeFinder, shapeOf } from "../../../model/target/route-match.ts";
import type { DeclaredRoute, RouteOrigin, ServiceRoute } from "../../../model/target/service-routes.ts";
import { routesBeside } from "../../../model/target/untested.ts";

export interface Listed {
  readonly from: RouteOrigin;
  readonly routes: readonly ServiceRoute[];
  /** Sentences about what the list leaves out. */
  readonly uncounted?: readonly string[];
}

export interface SentRequest {
  /** The method and the path. */
  readonly line: string;
  /** Absent if this run has not sent it. */
  readonly status?: number;
}

export interface Knowledge {
  readonly sent: readonly SentRequest[];
  /** The routes with the answer `untested`. */
  readonly marked: readonly string[];
  /** The routes that the test must send. Their absence keeps the run from passing already. */
  readonly expected: readonly string[];
  /** The unreached routes of the snapshot. */
  readonly saved: readonly string[];
}

/** Such a response may mean that the path is wrong, so only the whole path counts. */
const NO_ROUTE = [404, 405];

/**
 * `basis` is today's list from the origin of the snapshot's list. Only a route of that list can be new, because origins
 * differ in what they find. Without it, no route is new.
 */
export function unreachedIn(listed: Listed, basis: Listed | undefined, known: Knowledge): RouteList["unreached"] {
  const added = basis ? addedTo(basis, known) : [];
  const marked = namedBy(known.marked, listed);
  const isAdded = (route: string): boolean =>
    added.some((one) => (basis?.from === listed.from ? one === route : differInPrefix(one, route)));
  return withoutSent(listed, known.sent).map((one) => ({
    route: one.route,
    isNew: !marked.has(one) && isAdded(one.route),
    ...(marked.has(one) && { isMarked: true as const }),
    ...(one.code && { code: one.code }),
  }));
}

/** The accepted requests with a writing method that no route of the list serves. */
export function unlistedAmong<One extends SentRequest>(sent: readonly One[], { routes }: Listed): readonly One[] {
  const find = routeFinder(routes);
  return sent.filter(
    ({ line, status = 400 }) => /^(POST|PUT|PATCH|DELETE) /.test(line) && status < 400 && !find(line, "prefixed")[0],
  );
}

/** Leaves out each other program of the project, which shows in that it serves fewer requests than the service. */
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

/** A name is that of a route, or of a request to it. It may also lack a prefix such as `/api`. */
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
  // A route that has only gained or lost a prefix is not new. Each line of the snapshot explains one route.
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
