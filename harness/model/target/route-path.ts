/**
 * Normalises the paths of all routers: `:name` is a parameter, `?` marks an optional segment, and `*` matches the rest.
 */

const IN_BRACES = String.raw`(?:[^{}]|\{[^{}]*\})*`;
/** Matches a parameter with a pattern, as in `:id(\d+)` and `:id{[0-9]+}`. */
const CONSTRAINED = new RegExp(String.raw`(?<!\{\w+)(:\w+)(?:\((?:[^()]|\([^()]*\))*\)|\{(?![/.])${IN_BRACES}\})`, "g");
const PARAMETER = new RegExp(String.raw`<(?:[^<>]*:)?(\w+)>|\{(\w[\w.-]*)(?::${IN_BRACES})?\}`, "g");
const REST = /<path:\w+>|\{\w+(?::path|\.\.\.)\}|\{\*\w*\}/g;

/**
 * Converts a path to our syntax, such as `/orders/{id}` to `/orders/:id`. It reads the syntax of Express, Fastify, Koa,
 * Hono, Django, Flask, Starlette, Spring, Go, and OpenAPI.
 */
export function routePath(given: string): string {
  const path = given
    .replaceAll(CONSTRAINED, "$1")
    .replaceAll(REST, "*")
    .replaceAll(PARAMETER, (_, one, other) => `:${(one ?? other).replaceAll(/\W/g, "_")}`)
    .replaceAll(/:\w+[*+]|\(\.\*\)|\*+\w*/g, "*")
    .replaceAll(/\{(\/[^{}/]+)\}/g, "$1?")
    .replaceAll(/\{[^{}]*\}/g, "")
    .replaceAll("*?", "*");
  return `/${path.replaceAll(/\s/g, "%20").split("/").filter(Boolean).join("/")}`;
}

const INNERMOST_GROUP = /\((?:\?P?<(\w+)>|(\?[:=!]))?([^()]*)\)(\?)?/;

/**
 * Converts a route's regular expression to a path that `routePath` can read. Groups and character classes become
 * parameters, so `^orders/\d+$` becomes `orders/{id}`.
 */
export function pathOfPattern(pattern: string): string {
  let path = pattern
    .replaceAll(/^\^|(\$|\\Z)$|\\[()]/g, "")
    .replaceAll(/(\[(\\.|[^\]])*\]|\\[dwS])([*+?]|\{[\d,]+\})*/g, "{id}")
    .replaceAll(/(?<!\\)\.[*+]\??/g, "*")
    .replaceAll("\\", "")
    .replaceAll("/?", "/");
  while (INNERMOST_GROUP.test(path))
    path = path.replace(INNERMOST_GROUP, (_, name = "id", kind, inner: string, optional = "") => {
      if (kind && kind !== "?:") return "";
      if (inner === "*") return inner;
      return kind && !inner.includes("|") ? inner.replaceAll(/[^/]+/g, `$&${optional}`) : `{${name}}${optional}`;
    });
  return path;
}
