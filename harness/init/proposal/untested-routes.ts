/**
 * Lists the routes that the target file does not test, because `init` left them out or the user's requests did not
 * include them.
 */

import { endsWithRoute, isLoginPath, segmentsOf } from "../../http/samples/route-words.ts";
import { route as routeSchema } from "../../model/target/schema-text.ts";
import { withoutEnvironment } from "../../model/target/secrets.ts";
import { routesBeside } from "../../model/target/untested.ts";
import type { Route } from "../../service/source/routes.ts";
import type { Given } from "./proposal.ts";

const NAMED_MAX = 6;

/** `lines` has the route of each operation that the file tests or explains, such as `POST /orders`. */
export function unseenRoutes(
  routes: readonly Pick<Route, "path" | "otherPaths">[],
  lines: readonly string[],
): readonly string[] {
  const known = lines.map((line) => line.split(" ")[1] ?? "");
  const open = routes.filter(
    ({ path, otherPaths }) =>
      !isLoginPath(path) && ![path, ...otherPaths].some((route) => known.some((one) => fits(one, route))),
  );
  return [...new Set(open.map(({ path }) => `POST ${path}`))];
}

export function untestedNotes(paths: readonly string[]): readonly string[] {
  if (paths.length === 0) return [];
  const more = paths.length > NAMED_MAX ? `, and ${paths.length - NAMED_MAX} more` : "";
  return [
    `not tested: the code also seems to have ${paths.slice(0, NAMED_MAX).join(", ")}${more}. To test one, give init this file and its curl line`,
  ];
}

/** The value of `untested`. Keeps the routes that the user's file already lists there, and drops commands. */
export function untestedRoutes(
  { own }: Pick<Given, "own">,
  leftOut: readonly string[],
  tested: readonly string[],
): readonly string[] {
  const routes = [...[own?.["untested"] ?? []].flat().map(String), ...leftOut]
    // Turn `${…}` into `{…}`, so that a run needs no variable for a route that it does not test.
    .map((line) => withoutEnvironment(line).replaceAll("${", "{"))
    .filter((line) => routeSchema.safeParse(line).success && !isLoginPath(line.split(" ")[1] ?? ""));
  return routesBeside(tested, routes);
}

/**
 * A route with only parameters must have as many segments as the path. Otherwise it would match the end of any path.
 */
function fits(path: string, route: string): boolean {
  const own = segmentsOf(route);
  if (own.every((part) => part.startsWith("{")) && own.length !== segmentsOf(path).length) return false;
  return endsWithRoute(path, route);
}
