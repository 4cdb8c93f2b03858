/** Records which values a piece of Python code stores, passes to functions, and changes in place. */
import { type Piece, piecesRunWith, scopeOf } from "./piece.ts";
import type { PythonNode } from "./python-tree.ts";
import { ANY, noteCall, type Path, RESULT } from "./values.ts";

const COLLECTION =
  /^([[{]|(\w+\.)?(\w*[dD]ict|list|set|deque|Counter|loads?|(TTL|LRU)Cache)\()|default_factory|\.split\(/;

export function noteValues({ name, children }: PythonNode, piece: Piece): void {
  if (name === "AssignStatement" || name === "UpdateStatement") noteAssignment(children, piece);
  if (name === "DeleteStatement") piece.writes.push(...children.flatMap(pathsOf).map((path) => ({ path })));
  if (name === "ReturnStatement" || name === "YieldStatement")
    piece.holds.push({ name: RESULT, paths: children.flatMap(pathsOf) });
  if (name === "CallExpression") noteCall(piece, pathsOf(children[0])[0] ?? [""], argumentsIn(children[1]));
  if (name === "ParamList") noteDefaults(children, piece);
  if (name === "ForStatement") {
    const at = children.findIndex((one) => one.name === "in");
    const paths = pathsOf(children[at + 1]).map((path) => [...path, ANY]);
    for (const [own = ""] of children.slice(0, at).flatMap(pathsOf))
      piece.holds.push({ name: own, paths, isDeclared: true });
  }
}

/** Whether a function has `global name` or `nonlocal name`. */
export function isOuterName(name: string, scope: Piece): boolean {
  return piecesRunWith(scope).some(({ code, uses }) => code.startsWith("ScopeStatement") && uses.flat().includes(name));
}

export function argumentsIn(list: PythonNode | undefined): readonly (readonly Path[])[] {
  const nodes = list?.children.slice(1, -1) ?? [];
  return nodes
    .filter((_, index) => (nodes[index + 1]?.name ?? ",") === ",")
    .filter(({ name }) => name !== ",")
    .map(pathsOf);
}

function noteAssignment(nodes: readonly PythonNode[], piece: Piece): void {
  const at = nodes.findLastIndex(({ name }) => name.endsWith("Op"));
  const [paths, isCollection] = [nodes.slice(at + 1).flatMap(pathsOf), COLLECTION.test(nodes[at + 1]?.text ?? "")];
  for (const path of nodes.slice(0, Math.max(at, 0)).flatMap(pathsOf)) {
    const name = path.at(-1) ?? "";
    if (path.length > 1 || isOuterName(name, scopeOf(piece))) piece.writes.push({ path });
    // Count `states += […]` as a write, because it changes the list in place.
    if (nodes[at]?.name === "UpdateOp") piece.writes.push({ path: [...path, ANY], needsCollection: true });
    else piece.holds.push({ name, paths, isCollection });
  }
}

/**
 * Records the default values of parameters. With FastAPI's `rules=Depends(get_rules)`, the parameter `rules` holds the
 * result of `get_rules()`.
 */
function noteDefaults(nodes: readonly PythonNode[], piece: Piece): void {
  const untyped = nodes.filter(({ name }) => name !== "TypeDef");
  for (const [index, value] of untyped.entries()) {
    if (untyped[index - 1]?.name !== "AssignOp") continue;
    const paths = value.text.startsWith("Depends(")
      ? argumentsIn(value.children[1]).flatMap((all) => all.map((path) => [...path, RESULT]))
      : pathsOf(value);
    piece.holds.push({ name: untyped[index - 2]?.text ?? "", paths });
  }
}

function pathsOf(node: PythonNode | undefined): readonly Path[] {
  if (node === undefined) return [];
  const { name, text, children } = node;
  const after = (step: string) => pathsOf(children[0]).map((path) => [...path, step]);
  if (name === "VariableName") return [[text]];
  if (name === "CallExpression") return after(RESULT);
  if (name === "MemberExpression") return after(children[2]?.name === "PropertyName" ? children[2].text : ANY);
  const isChoice = /^(Conditional|Parenthesized|Await|Tuple)Expression$/.test(name) || children[1]?.name === "or";
  return isChoice ? children.flatMap(pathsOf) : [];
}
