/** Records which values a piece of JavaScript code stores, passes to functions, and changes in place. */
import { type BabelNode, chainOf, namesIn, nodeAt, nodesAt, wordOf } from "./babel-node.ts";
import type { Piece } from "./piece.ts";
import { ANY, noteCall, type Path, RESULT } from "./values.ts";

const COLLECTION = /^((Weak)?(Map|Set)|Array|Object|JSON|LRU\w*|NodeCache|split)$/;
/** For each type of Babel node, the fields that can supply its value. `a ? b : c` gets its value from `b` or `c`. */
const SOURCES: Readonly<Record<string, readonly string[]>> = {
  AwaitExpression: ["argument"],
  ConditionalExpression: ["consequent", "alternate"],
  LogicalExpression: ["left", "right"],
  AssignmentExpression: ["left", "right"],
  ArrayPattern: ["elements"],
  ObjectPattern: ["properties"],
  ObjectProperty: ["value"],
};

export function noteValues(node: BabelNode, piece: Piece): void {
  const [left, right, argument, callee] = ["left", "right", "argument", "callee"].map((field) => nodeAt(node, field));
  const write = (target: BabelNode | undefined) => piece.writes.push(...pathsOf(target).map((path) => ({ path })));
  if (node.type === "AssignmentExpression") write(left);
  if (node.type === "UpdateExpression" || node["operator"] === "delete") write(argument);
  if (node.type.startsWith("Assignment") && left) noteBinding(left, right, piece);
  if (node.type === "ReturnStatement") noteHeld(RESULT, argument, piece);
  if (node.type === "ForOfStatement")
    for (const name of nodesAt(nodeAt(left, "declarations"), "id").flatMap(namesIn))
      piece.holds.push({ name, paths: entriesOf(right), isDeclared: true });
  if (callee) noteCall(piece, pathsOf(callee)[0] ?? chainOf(callee), nodesAt(node, "arguments").map(pathsOf));
}

export function noteBinding(pattern: BabelNode, value: BabelNode | undefined, piece: Piece): void {
  if (!pattern.type.endsWith("Pattern")) noteHeld(chainOf(pattern).at(-1) ?? "", value, piece);
  for (const one of [...nodesAt(pattern, "properties"), ...nodesAt(pattern, "elements")]) {
    const paths = pathsOf(value).map((path) => [...path, wordOf(nodeAt(one, "key")) || ANY]);
    if (one.type !== "RestElement") piece.holds.push(...namesIn(one).map((name) => ({ name, paths })));
  }
}

export function noteHeld(name: string, value: BabelNode | undefined, piece: Piece): void {
  const isCollection =
    /^(Array|Object)Expression$/.test(value?.type ?? "") ||
    chainOf(nodeAt(value, "callee")).some((word) => COLLECTION.test(word));
  const copied = nodesAt(value, "properties").flatMap((one) => pathsOf(nodeAt(one, "argument")));
  piece.holds.push({ name, paths: pathsOf(value), isCollection, copied });
}

function entriesOf(node: BabelNode | undefined): readonly Path[] {
  return [...nodesAt(node, "elements").flatMap(pathsOf), ...pathsOf(node).map((path) => [...path, ANY])];
}

function pathsOf(node: BabelNode | undefined): readonly Path[] {
  if (node === undefined) return [];
  const after = (field: string, step: string) => pathsOf(nodeAt(node, field)).map((path) => [...path, step]);
  if (node.type === "Identifier" || node.type === "ThisExpression") return [chainOf(node)];
  if (node.type.endsWith("MemberExpression"))
    return after("object", node["computed"] ? ANY : wordOf(nodeAt(node, "property")));
  if (/^Object,(values|entries|assign)$/.test(chainOf(nodeAt(node, "callee")).join()))
    return pathsOf(nodeAt(node, "arguments"));
  if (node.type.endsWith("CallExpression")) return after("callee", RESULT);
  return (SOURCES[node.type] ?? []).flatMap((field) => nodesAt(node, field)).flatMap(pathsOf);
}
