/** Recognises code that declares routes, such as `app.post("/orders", create)`. */
import { onceFor } from "../../../core/once-for.ts";
import type { CoveredRequest } from "../../../model/target/selection.ts";
import { nodesRunWith, type SyntaxNode } from "./syntax-node.ts";

interface DeclaredRoutes {
  /** The HTTP methods, in upper case. An empty list means any method. */
  readonly methods: readonly string[];
  /** The declared paths. Each may be only the end of the full path, because a router may add a prefix. */
  readonly paths: readonly string[];
}

const METHOD = /^(get|post|put|patch|delete|head|options)$/i;
const METHOD_AND_PATH = /^([A-Z]+) (\/\S*)$/;
const ROUTE_DECORATOR = /^(all|route|api_route|api_view|action|websocket|sse|query|mutation|subscription)$/i;
const ROUTE_CALL = /^(path|re_path|url|add_url_rule|add_api_route|add_route|Route)$/;
/** Calls that take a URL path but do not declare a route: they add middleware, or send a request. */
const WIDER_CALL = /^(use|include|addHook|onError|fetch|inject)$/;

export const declaredRoutesOf = onceFor((node: SyntaxNode): DeclaredRoutes | undefined => {
  const { kind, decorators, names, calls } = node;
  if (kind === "file" || kind === "function" || kind === "list") return undefined;
  const isDecorated =
    node.defines === "function" && decorators.some((one) => METHOD.test(one) || ROUTE_DECORATOR.test(one));
  if (isDecorated) return { methods: methodsAmong(decorators), paths: node.strings.filter(isPath) };
  const [, method, path] = METHOD_AND_PATH.exec((kind === "member" ? names[0] : node.strings[0]) ?? "") ?? [];
  if (method && path && kind !== "definition") return { methods: [method], paths: [path] };
  const called = calls.map((chain) => chain.at(-1) ?? "");
  if ((kind !== "statement" && kind !== "item") || node.awaits || called.some((one) => WIDER_CALL.test(one)))
    return undefined;
  const parts = nodesRunWith(node);
  if (parts.slice(1).some((one) => one.kind === "statement" || one.kind === "return")) return undefined;
  if (ROUTE_CALL.test(called[0] ?? "") && node.strings.length > 0)
    return { methods: [], paths: node.strings.slice(0, 1) };
  // A project may wrap the methods of its router, as in `api.postInTransaction("/orders", handler)`. So if the last
  // argument is a function, take the first word of the called name as the HTTP method, here `post`.
  const verbs = called.map((name) =>
    node.children.at(-1)?.kind === "function" ? name.replace(/(?<=[a-z])[A-Z_].*/, "") : name,
  );
  const strings = parts.flatMap((one) => one.strings);
  const routes = { methods: methodsAmong([...verbs, ...strings]), paths: strings.filter(isPath) };
  return routes.methods.length > 0 && routes.paths.length > 0 ? routes : undefined;
});

export function methodsAmong(words: readonly string[]): readonly string[] {
  return words.filter((one) => METHOD.test(one)).map((one) => one.toUpperCase());
}

function isPath(text: string): boolean {
  return /^\/\S*$/.test(text);
}

export function matchingRequests(
  { methods, paths }: DeclaredRoutes,
  requests: readonly CoveredRequest[],
): readonly CoveredRequest[] {
  return requests.filter(
    ({ method, path }) =>
      (methods.length === 0 || methods.includes(method)) && paths.some((one) => endsPath(one, path)),
  );
}

/**
 * Whether a request's path ends with a declared path, as `/api/orders/7` ends with `/orders/:id`. A declared segment
 * that is not a plain word, such as `:id`, matches any segment.
 */
function endsPath(declared: string, path: string): boolean {
  const [wanted, found] = [partsOf(declared), partsOf(path.replace(/\?.*/, ""))];
  if (/[*+?([]|\{\/|path[:}]/.test(declared)) return wanted.filter(isWord).every((word) => found.includes(word));
  return (
    wanted.length <= found.length &&
    wanted.every((part, index) => !isWord(part) || found.at(index - wanted.length) === part)
  );
}

export function hasWord(declared: string): boolean {
  return partsOf(declared).some(isWord);
}

function partsOf(path: string): readonly string[] {
  return path
    .toLowerCase()
    .replace(/^\^|\$$/g, "")
    .split("/")
    .filter(Boolean);
}

function isWord(part: string): boolean {
  return /^[\w.-]+$/.test(part);
}
