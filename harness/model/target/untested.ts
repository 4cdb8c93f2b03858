/** `untested` in a target file: routes that write, and that the file does not test. A pass says nothing about them. */
import type { TargetFile } from "./target.ts";
import { webhooksOf } from "./target-dependencies.ts";

/** Path prefixes that the route declarations in a service's code may omit. */
const PREFIX = /^(api|v\d+)$/;
const WORD = /^[a-z-]+$/i;

/** Removes from `untested` the routes that are now an operation, a delivery, or a dependency's webhook. */
export function withoutTestedRoutes(file: TargetFile): TargetFile {
  if (file.untested === undefined) return file;
  return { ...file, untested: routesBeside(requestsIn(file), file.untested) };
}

/** The method and the path of each operation, delivery, and webhook of a dependency. */
export function requestsIn(file: TargetFile): readonly string[] {
  return [
    ...Object.values(file.operations).map(({ request }) => `${request.method} ${request.path}`),
    ...Object.values(file.deliveries ?? {}).flatMap(({ webhook }) => webhook ?? []),
    ...(describesRequests(file) ? webhooksOf(file).map(({ route }) => route) : []),
  ];
}

/** False for a file that has only journeys. */
export function describesRequests({ operations, deliveries }: TargetFile): boolean {
  return Object.keys({ ...operations, ...deliveries }).length > 0;
}

/** The `routes` that no `tested` request matches. Each is a method and a path, such as `POST /orders/{id}/pay`. */
export function routesBeside(tested: readonly string[], routes: readonly string[]): string[] {
  return [...new Set(routes)].filter((route) => !tested.some((request) => goesTo(request, route)));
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
