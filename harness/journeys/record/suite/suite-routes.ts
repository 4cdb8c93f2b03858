/** Names the route of a request of a suite, with the help of the application's router. */

import type { HttpRequest } from "../../../model/target/operation.ts";
import type { SourceFile } from "../../../service/source/project-files.ts";
import { routeOf } from "../route-names.ts";
import { likelyHandlerOf } from "../selectors.ts";
import { suiteAliasOf } from "../upgrade-names.ts";
import type { NamedRequest } from "./harvest.ts";

/** Such as `withdraw`, `wallet.createV2`, or a batch of tRPC: `deposit,withdraw`. */
const PROCEDURE = /^[a-z](?:[a-zA-Z_.,-]|(?<=[vV])\d)*$/;

export type RouteNamer = (
  request: HttpRequest,
  params?: readonly string[],
) => Pick<NamedRequest, "route" | "alias" | "wordedRoute" | "handler">;

/**
 * A parameter of the router is an id, unless it ends the path of a POST and the code of the service spells its value.
 * Then it selects a procedure, as in `/trpc/:path` and `/orders/:id/:action`.
 */
export function routeNamerFor(sources: readonly SourceFile[]): RouteNamer {
  const words = new Set(sources.flatMap(({ text }) => text.match(/[a-z][\w-]*/gi) ?? []));
  return (request, params = []) => {
    const worded = routeOf(request, () => false, params);
    const alias = suiteAliasOf(worded);
    const [, last = ""] = /^[^?]*\/([^/?]+)\/?(\?|$)/.exec(request.path) ?? [];
    const isProcedure =
      request.method === "POST" && PROCEDURE.test(last) && last.split(/[.,]/).every((one) => words.has(one));
    const named = (route: string): string => (isProcedure ? route.replace(/:id(?=\/?( |$))/, last) : route);
    return { alias, route: named(alias), wordedRoute: named(worded), handler: likelyHandlerOf(request) };
  };
}
