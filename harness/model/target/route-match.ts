/** Finds the route that serves a request, such as `POST /orders/:id/pay` for `POST /orders/7/pay`. */
import { orElse } from "../../core/or-else.ts";
import type { ServiceRoute } from "./service-routes.ts";

/**
 * How closely a request's path must match a route. `exact`: the whole path must match. `any`: the path may have an
 * extra prefix, such as `/api`. `prefixed`: like `any`, except that a route with only parameters and wildcards, such as
 * `/:id`, must match exactly.
 */
export type Fit = "exact" | "prefixed" | "any";

/** The score for matching the whole path. It is higher than any score of a partial match. */
const WHOLE = 10_000;
/** A custom verb, as in `/orders/:id:cancel`. Express writes its colon as `\:`, and Fastify as `::`. */
const VERB = /(?<=\w[\\:]?):\w+$/;

/** Returns a function that finds the best matching routes. A literal segment beats a parameter, which beats a `*`. */
export function routeFinder(routes: readonly ServiceRoute[]): (request: string, fit: Fit) => readonly ServiceRoute[] {
  const matchers = routes.map((one) => namesOf(one).map((name) => matcherOf(name, one)));
  return (request, fit) => {
    const [method = "", path = ""] = request.split(" ");
    const segments = segmentsOf(path.replace(/\?.*/s, "")).map((one) => `/${one}`);
    const plain = orElse(() => decodeURI(segments.join("")), segments.join(""));
    const scores = matchers.map((all) => Math.max(...all.map((score) => score(method, plain, fit))));
    const best = scores.reduce((most, one) => Math.max(most, one), 0);
    return best === 0 ? [] : routes.filter((_, index) => scores[index] === best);
  };
}

export function namesOf({ route, aliases = [] }: ServiceRoute): readonly string[] {
  return [route, ...aliases];
}

function matcherOf(route: string, { isAnyMethod }: ServiceRoute): (method: string, path: string, fit: Fit) => number {
  const [own, path = ""] = route.split(" ");
  const segments = segmentsOf(orElse(() => decodeURI(path), path));
  const source = segments.map(patternOf).join("");
  const [whole, end] = [new RegExp(`^${source}$`, "i"), new RegExp(`${source}$`, "i")];
  const words = segments.filter((one) => !/^(:\w+\??|\*)$/.test(one)).length;
  const fixed = segments.filter((one) => !/[:*]/.test(one)).length;
  const base = 2 + segments.filter((one) => !one.includes("*")).length + words + fixed - Number(path.includes("*"));
  const [verb] = VERB.exec(path) ?? [];
  return (method, sent, fit) => {
    if (method !== own && !isAnyMethod) return 0;
    const score = base + (verb !== undefined && sent.endsWith(verb) ? 2 : 0);
    if (whole.test(sent)) return WHOLE + score;
    return (fit === "any" || (fit === "prefixed" && words > 0)) && end.test(sent) ? score : 0;
  };
}

function patternOf(segment: string): string {
  const text = segment.replace(/\?$/, "").replaceAll(/\\?:\w+|\W/g, (part, at: number) => {
    const before = segment.slice(0, at);
    if (part.length === 1) return part === "*" ? ".*" : `\\${part}`;
    if (part.startsWith("\\") || /:\w+$/.test(before)) return part;
    // After a word, the colon is plain text in Flask's `/tips:add`, and begins a parameter in Express's `/v:number`.
    return /\w$/.test(before) ? `(?:${part}|[^/:]+)` : "[^/]+";
  });
  return segment === "*" || segment.endsWith("?") ? `(?:/${text})?` : `/${text}`;
}

/** Returns a key that is equal for two routes if they differ only in the names of their parameters. */
export function shapeOf(route: string): string {
  const [method, path = ""] = route.trim().split(/\s+/);
  const plain = path.replace(/(?<=\w)[\\:]:/, ":").replaceAll(/(?<=^|\W):\w+|\{\w+\}|<[\w:]+>/g, ":");
  return `${method} /${segmentsOf(plain).join("/")}`.toLowerCase();
}

/** Whether two names mean the same route, except that one has an extra prefix such as `/api`. */
export function differInPrefix(one: string, other: string): boolean {
  const [[method, path = ""], [otherMethod, otherPath = ""]] = [shapeOf(one).split(" "), shapeOf(other).split(" ")];
  return method === otherMethod && (path.endsWith(otherPath) || otherPath.endsWith(path));
}

export function segmentsOf(path: string): readonly string[] {
  return path.split("/").filter(Boolean);
}
