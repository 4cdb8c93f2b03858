/** `untested` in a target file: routes that write, and that the file does not test. A pass says nothing about them. */
import type { TargetFile } from "./target.ts";

/** The code of a service may not show this part of its routes. */
const PREFIX = /^(api|v\d+)$/;
const WORD = /^[a-z-]+$/i;

/** Without the routes that have since become an operation, a delivery, or the receiver of a dependency's events. */
export function withoutTestedRoutes(file: TargetFile): TargetFile {
  if (file.untested === undefined) return file;
  const tested = [
    ...Object.values(file.operations).map(({ request }) => `${request.method} ${request.path}`),
    ...Object.values(file.deliveries ?? {}).flatMap(({ webhook }) => webhook ?? []),
    ...Object.values(file.dependencies ?? {}).flatMap(({ webhook }) => webhook?.route ?? []),
  ];
  return { ...file, untested: routesBeside(tested, file.untested) };
}

/** Those of `routes` that no `tested` request goes to. Each is a method and a path, such as `POST /orders/{id}/pay`. */
export function routesBeside(tested: readonly string[], routes: readonly string[]): string[] {
  return [...new Set(routes)].filter((route) => !tested.some((request) => goesTo(request, route)));
}

function goesTo(request: string, route: string): boolean {
  const [[method, ...sent], [ownMethod, ...own]] = [partsOf(request), partsOf(route)];
  const prefix = sent.splice(0, sent.length - own.length);
  if (method !== ownMethod || sent.length !== own.length || !prefix.every((part) => PREFIX.test(part))) return false;
  return own.every((part, index) => {
    const pair = [part, sent[index] ?? ""];
    // `/orders/bulk` is another route than `/orders/{id}`.
    const isNamed = index === own.length - 1 && pair.some((one) => WORD.test(one));
    return part === sent[index] || (!isNamed && pair.some((one) => one.includes("{")));
  });
}

function partsOf(route: string): string[] {
  return route.replace(/\?.*/, "").split(/[ /]/).filter(Boolean);
}
