/** `untested` in a target file: routes that write, and that the file does not test. A pass says nothing about them. */
import type { TargetFile } from "./target.ts";

/** Path prefixes that the route declarations in a service's code may omit. */
const PREFIX = /^(api|v\d+)$/;
const WORD = /^[a-z-]+$/i;

/** Removes from `untested` the routes that are now an operation, a delivery, or a dependency's webhook. */
export function withoutTestedRoutes(file: TargetFile): TargetFile {
  if (file.untested === undefined) return file;
  const tested = [
    ...Object.values(file.operations).map(({ request }) => `${request.method} ${request.path}`),
    ...Object.values(file.deliveries ?? {}).flatMap(({ webhook }) => webhook ?? []),
    ...Object.values(file.dependencies ?? {}).flatMap(({ webhook }) => webhook?.route ?? []),
  ];
  return { ...file, untested: routesBeside(tested, file.untested) };
}

/** The `routes` that no `tested` request matches. Each is a method and a path, such as `POST /orders/{id}/pay`. */
export function routesBeside(tested: readonly string[], routes: readonly string[]): string[] {
  return [...new Set(routes)].filter((route) => !tested.some((request) => goesTo(request, route)));
}

/** The `routes` that no `sent` request matches. A route has parameters such as `:id`, and may lack a prefix. */
export function unreachedRoutes(routes: readonly string[], sent: readonly string[]): readonly string[] {
  const reached = [...new Set(sent)].flatMap((request) => {
    const fits = routes.map((route) => fitOf(request, route));
    const best = Math.max(0, ...fits);
    return routes.filter((_, index) => fits[index] === best);
  });
  return routes.filter((route) => !reached.includes(route));
}

/**
 * Scores how well the route matches the end of the request's path. A literal segment scores more than a parameter.
 * Returns -1 for no match.
 */
function fitOf(request: string, route: string): number {
  const [[method, ...sent], [ownMethod, ...own]] = [partsOf(request), partsOf(route)];
  const isFit =
    method === ownMethod &&
    own.length <= sent.length &&
    own.every((part, index) => part.includes(":") || part === sent.at(index - own.length));
  return isFit ? own.length + 2 * own.filter((part) => !part.includes(":")).length : -1;
}

function goesTo(request: string, route: string): boolean {
  const [[method, ...sent], [ownMethod, ...own]] = [partsOf(request), partsOf(route)];
  const prefix = sent.splice(0, sent.length - own.length);
  if (method !== ownMethod || sent.length !== own.length || !prefix.every((part) => PREFIX.test(part))) return false;
  return own.every((part, index) => {
    const pair = [part, sent[index] ?? ""];
    // A word in the last segment never matches a parameter, because `/orders/bulk` and `/orders/{id}` are different
    // routes.
    const isNamed = index === own.length - 1 && pair.some((one) => WORD.test(one));
    return part === sent[index] || (!isNamed && pair.some((one) => one.includes("{")));
  });
}

function partsOf(route: string): string[] {
  return route.replace(/\?.*/, "").split(/[ /]/).filter(Boolean);
}
