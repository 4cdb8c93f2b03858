/**
 * Selects the routes for one edit of the service's code.
 *
 * 1. An edit in a function that ran selects the requests that ran it, and those whose error handling calls it. If it
 *    removes the last write to a table, it also selects the requests that use that table.
 * 2. Any other edit selects the requests that ran its file, and those that ran a function which uses its name.
 * 3. It also gives each route the first pass if start-up code or a library may use it, or if it selects nothing.
 *
 * A new definition or an import selects only the requests that use it, because it has no effect on its own.
 */
import type { CoveredRequest } from "../../../model/target/selection.ts";
import { declaredRoutesOf, hasWord, matchingRequests } from "../syntax/declared-routes.ts";
import type { Edit } from "../syntax/edits.ts";
import { isPython } from "../syntax/languages.ts";
import { functionsIn, nodesAround, nodesIn, type SyntaxNode, scopeOf } from "../syntax/syntax-node.ts";
import { sqlIn } from "../unrun/sql-texts.ts";
import { type Concern, type Evidence, unplaced } from "./evidence.ts";
import { isOnErrorPath, isRegistered, mayHandleErrors, onlyLogs, tablesDefinedBy } from "./roles.ts";
import { concernOfTables, requestsUsing, stringsIn, tablesInSql } from "./tables.ts";
import { namedAround, outsideFunctions } from "./users.ts";

interface Uses {
  readonly requests: readonly CoveredRequest[];
  readonly isUsed: boolean;
  readonly isUsedAtStart: boolean;
}

export const IN_FILE = "in a file that it runs";
const USED = "which its code uses";

export function concernsOfEdit(edit: Edit, evidence: Evidence): readonly Concern[] {
  const { node } = edit;
  const { runs } = evidence;
  const change = placeOf(node);
  const scope = scopeThatRan(node, evidence);
  if (!runs.isOfStart(scope))
    return [...concernsOfFunction(change, scope, evidence), concernOfLostWrites(edit, scope, evidence)];
  const outer = outsideFunctions(node, scope);
  const inside = { change, requests: functionsIn(node).flatMap((one) => runs.requestsOf(one)) };
  const tables = outer.slice(0, 1).flatMap((one) => tablesDefinedBy(one, evidence.tables));
  if (tables.length > 0 && scopeOf(node) === scope)
    return [inside, concernOfTables({ change, tie: "whose table it uses" }, tables, evidence)];
  const route = outer.find(declaredRoutesOf);
  const own = route ? { change, requests: requestsOfRoute(route, evidence) } : inside;
  const isWhole = route !== undefined || (node.defines === "function" && edit.kind === "changed");
  if (isWhole && (own.requests.length > 0 || (edit.kind === "added" && node === route))) return [own];
  if (onlyLogs(node)) return [own];
  return concernsOutside(edit, scope, own, evidence);
}

function concernsOfFunction(change: string, ran: SyntaxNode, evidence: Evidence): readonly Concern[] {
  const { runs, tables } = evidence;
  const named = nodesAround(ran).find(({ defines }) => defines === "function");
  // A poller may recover a failed request's rows, which the recording does not show. So match requests by table.
  const polled = runs.ranIn(ran, "idle") ? tablesInSql(stringsIn(ran).join(" "), tables) : [];
  return [
    { change, requests: runs.requestsOf(ran) },
    { change, requests: requestsUsing(polled, evidence), tie: "which polls its table" },
    {
      change,
      requests: named ? usesOf(named, evidence, isOnErrorPath).requests : [],
      tie: "which it calls after an error",
    },
    ...(mayHandleErrors(ran) ? [unplaced(change, "it handles errors")] : []),
  ];
}

/** Another route may rely on rows that the function no longer writes, such as the one that it locks. */
function concernOfLostWrites({ kind, node, was }: Edit, ran: SyntaxNode, evidence: Evidence): Concern {
  const writtenBy = (code: SyntaxNode | undefined) =>
    (code ? stringsIn(code) : []).flatMap((text) => sqlIn(`"${text}"`) ?? []);
  const lost = writtenBy(kind === "removed" ? node : was).filter((table) => !writtenBy(ran).includes(table));
  return {
    change: placeOf(node),
    requests: requestsUsing(lost, evidence),
    tie: `which no longer writes ${lost.join(", ")}`,
  };
}

function concernsOutside(edit: Edit, scope: SyntaxNode, own: Concern, evidence: Evidence): readonly Concern[] {
  const [{ node }, { change }] = [edit, own];
  const outer = outsideFunctions(node, scope);
  const named = namedAround(node, scope);
  const uses = named ? usesOf(named, evidence) : { requests: [], isUsed: false, isUsedAtStart: false };
  const isAside = onlyAccompanies(edit, uses, evidence);
  const concerns = [
    own,
    { change, requests: uses.requests, tie: USED },
    { change, requests: isAside ? [] : evidence.runs.requestsOfFile(node.file), tie: IN_FILE },
  ];
  const isPlaced = isAside || concerns.some(({ requests }) => requests.length > 0);
  const hidden = outer.some(declaredRoutesOf) ? undefined : hiddenUseOf(edit, scope, uses, isAside);
  return isPlaced && hidden === undefined ? concerns : [...concerns, unplaced(change, hidden)];
}

/** Says why the edit may also affect routes whose code does not use it. */
function hiddenUseOf({ kind, node }: Edit, scope: SyntaxNode, uses: Uses, isAside: boolean): string | undefined {
  const outer = outsideFunctions(node, scope);
  // A statement such as `app.use(…)` acts at start-up. So does a local variable of a function that ran only then.
  const actsAtStart = outer[0]?.names.length === 0 || (scope.kind !== "file" && scopeOf(node) === scope);
  if (actsAtStart || uses.isUsedAtStart || outer.some(isRegistered)) return "used at the start";
  const isOfOwn =
    (node.kind === "import" && isAside) || (kind !== "changed" && node.defines && node.kind === "definition");
  return uses.isUsed || isOfOwn ? undefined : "a library may use it";
}

/** Whether the edit has an effect only through other code: an import, a new definition, or the mounting of new code. */
function onlyAccompanies({ kind, node }: Edit, { isUsed }: Uses, { code, imports }: Evidence): boolean {
  const sources = (one: SyntaxNode): readonly string[] => (one.kind === "import" ? imports.sourcesOf(one).files : []);
  if (node.kind === "import") {
    // An unused Python import may exist for its side effects, such as `from . import signals`. No syntax marks that.
    const wasUsed = isUsedIn(code.oldTreeOf(node.file), node);
    const mayAct = isPython(node.file) && !isUsed && !wasUsed && imports.sourcesOf(node).name === "*";
    return node.names.length > 0 && !(mayAct && sources(node).length > 0);
  }
  if (kind !== "added") return false;
  if (node.kind === "definition") return true;
  if (node.kind === "member") return functionsIn(node).length > 0;
  const isNewCode = (one: SyntaxNode): boolean =>
    one.defines !== undefined || sources(one).some((file) => code.changes.changed.includes(file));
  return code.editsOf(node.file).some((one) => one.kind === "added" && isUsedIn(node, one.node) && isNewCode(one.node));
}

function isUsedIn(code: SyntaxNode, { names }: SyntaxNode): boolean {
  return nodesIn(code).some(({ uses }) => uses.some(([name = ""]) => names.includes(name)));
}

/**
 * Finds the requests that ran a function which uses `named`. If the code that uses it never ran, or is a constant, the
 * search goes on to the uses of that code in the same file.
 */
function usesOf(named: SyntaxNode, evidence: Evidence, counts = (_user: SyntaxNode): boolean => true): Uses {
  const { users, runs } = evidence;
  const far = users.farUsersOf(named);
  const found = new Set([...users.nearUsersOf(named), ...far.users]);
  const requests = new Set(counts(named) ? far.unsearched.flatMap(runs.requestsOfFile) : []);
  const followed = new Set([named]);
  let isUsedAtStart = false;
  for (const user of found) {
    const scope = scopeThatRan(user, evidence);
    const outer = runs.isOfStart(scope) ? outsideFunctions(user, scope) : undefined;
    const route = outer?.find(declaredRoutesOf);
    const isDirect = outer !== undefined && scopeOf(user) === scope;
    const ran = isDirect ? functionsIn(outer[0] ?? user) : [scope];
    if (counts(user))
      for (const one of route ? requestsOfRoute(route, evidence) : ran.flatMap((one) => runs.requestsOf(one)))
        requests.add(one);
    if (outer === undefined || route) continue;
    isUsedAtStart ||= isDirect && !onlyLogs(user) && !outer.some(({ defines }) => defines === "function");
    const next = namedAround(user, scope);
    if (next === undefined || followed.has(next) || (isDirect && !counts(user))) continue;
    followed.add(next);
    for (const one of users.nearUsersOf(next)) found.add(one);
  }
  return { requests: [...requests], isUsed: found.size + far.unsearched.length > 0, isUsedAtStart };
}

/** Returns the innermost function that contains `node` and has run, or else the node's file. */
function scopeThatRan(node: SyntaxNode, { runs }: Evidence): SyntaxNode {
  return nodesAround(node).find((one) => one.kind === "file" || (one.kind === "function" && runs.hasRun(one))) ?? node;
}

/** The requests that ran a route's handler. If the handler is not inline, adds those that match the route's path. */
function requestsOfRoute(route: SyntaxNode, { runs, requests }: Evidence): readonly CoveredRequest[] {
  const { methods = [], paths = [] } = declaredRoutesOf(route) ?? {};
  const own = functionsIn(route).flatMap((one) => runs.requestsOf(one));
  const hasHandler = route.decorators.length > 0 || route.children.at(-1)?.kind === "function";
  return hasHandler ? own : [...own, ...matchingRequests({ methods, paths: paths.filter(hasWord) }, requests)];
}

/** Formats the location of a syntax node, such as `src/orders.js:12 (ship)`. */
function placeOf(node: SyntaxNode): string {
  const around = nodesAround(node);
  const inner =
    around.find((one) => one.defines !== undefined || declaredRoutesOf(one)) ??
    around.findLast(({ kind }) => kind === "definition");
  const routes = inner && declaredRoutesOf(inner);
  // Name an anonymous handler by its HTTP method, as in `POST handler`. Omit the route's path, because the code here
  // may show only a part of it: a router can add a prefix.
  const name = inner?.names[0] ?? (routes && `${routes.methods.join(", ") || "route"} handler`);
  return `${node.file}:${node.line}${name ? ` (${name})` : ""}`;
}
