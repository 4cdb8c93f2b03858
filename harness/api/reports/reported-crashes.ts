/** Groups the crashes of the service by their errors, and names their routes. */
import { grouped } from "../../core/grouped.ts";
import type { RunHistory } from "../../model/run/history.ts";
import type { Report } from "../../report/report.ts";
import { shapeOf } from "../../service/process/log-errors.ts";

export function crashesIn(
  { crashes: all = [] }: RunHistory,
  { routes = [] }: Pick<Report, "routes">,
): Pick<Report, "crashes"> {
  const routeOf = (request: string): string =>
    routes.find(({ operations }) => operations.includes(request))?.route ?? request;
  const crashes = [...grouped(all, ({ error, exit }) => (error ? shapeOf(error) : exit)).values()].map((same) => {
    const { request: _, ...first } = same[0];
    const names = new Set(same.flatMap(({ request }) => (request ? routeOf(request) : [])));
    return { ...first, count: same.length, routes: [...names] };
  });
  return crashes.length > 0 ? { crashes } : {};
}
