/** Finds the requests and the routes that lead to a block of code, by following its callers. */
import { LineStarts } from "../../../core/line-starts.ts";
import type { ServiceRoute } from "../../../model/target/service-routes.ts";
import type { Evidence } from "../reach/evidence.ts";
import { functionsIn, nodesAround, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";

/**
 * Suggests a route through which a test could reach code that never ran. Prefers the route of a recorded request that
 * ran the enclosing function. If no request did, tries that function's callers, and then the nearest functions in the
 * same file.
 */
export function nearestRequestOf(node: SyntaxNode, evidence: Evidence): string | undefined {
  const distanceOf = ({ line }: SyntaxNode): number => Math.abs(line - node.line);
  const neighbours = functionsIn(evidence.code.treeOf(node.file)).toSorted((a, b) => distanceOf(a) - distanceOf(b));
  for (const ran of [...callsAbove(node, evidence).map(scopeOf), ...neighbours]) {
    const requests = evidence.runs.requestsOf(ran);
    const request = requests.find(({ writes }) => writes.length > 0) ?? requests[0];
    if (request) return request.route;
  }
  return undefined;
}

/** Returns the routes whose declaration or handler leads to this syntax node. */
export function routesTo(node: SyntaxNode, routes: readonly ServiceRoute[], evidence: Evidence): string[] {
  const calls = callsAbove(node, evidence);
  const unrun = calls.map(scopeOf).filter((scope) => !evidence.runs.hasRun(scope));
  const spans = [...calls, ...unrun.flatMap(({ parent }) => parent ?? [])];
  // A hand-written router declares its routes in `if` conditions, so check those lines too.
  const conditions = calls.flatMap((call) =>
    nodesAround(call)
      .flatMap(({ branches }) => branches)
      .filter(({ keyword, from, to }) => keyword !== "unless" && from <= call.from && call.to <= to)
      .flatMap(({ test }) => (test ? { ...test, file: call.file } : [])),
  );
  const lastLineOf = ({ file, to }: Pick<SyntaxNode, "file" | "to">): number =>
    new LineStarts(evidence.code.textOf(file)).lineOf(to - 1);
  const isOnWay = ({ code }: ServiceRoute): boolean =>
    [...spans, ...conditions].some(
      (one) => one.file === code?.file && one.line <= code.line && code.line <= lastLineOf(one),
    );
  return routes.filter(isOnWay).map(({ route }) => route);
}

/**
 * Lists `node`, the calls of the function that contains it, the calls of those callers, and so on, nearest first. It
 * does not look for the callers of a function that ran during the test.
 */
function callsAbove(node: SyntaxNode, evidence: Evidence): readonly SyntaxNode[] {
  const calls = new Set([node]);
  for (const call of calls) {
    const scope = scopeOf(call);
    if (!evidence.runs.hasRun(scope)) for (const caller of callersOf(scope, evidence)) calls.add(caller);
  }
  return [...calls];
}

/** Lists the syntax nodes that call a function, or that pass it as a value. */
function callersOf({ parent }: SyntaxNode, { users }: Evidence): readonly SyntaxNode[] {
  if (parent === undefined || parent.names.length === 0) return parent ? [parent] : [];
  const own = parent.kind === "member" ? [parent] : [];
  return [...own, ...users.nearUsersOf(parent), ...users.farUsersOf(parent).users];
}
