/** Helpers that read the nodes of Babel's syntax tree generically, whatever their types. */
import type { Chain, Span } from "./syntax-node.ts";

export interface BabelNode {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly loc: { readonly start: { readonly line: number } };
  readonly [field: string]: unknown;
}

const TYPE_CAST = /^TS(As|Satisfies|NonNull|Instantiation)Expression$|^TSTypeAssertion$/;

export function isNode(value: unknown): value is BabelNode {
  return typeof value === "object" && value !== null && "type" in value;
}

/** Returns the child nodes in one field of a node, unwrapped from any type casts. */
export function nodesAt(node: BabelNode | undefined, field: string): readonly BabelNode[] {
  const value = node?.[field];
  if (Array.isArray(value)) return value.filter(isNode).map(withoutCast);
  return isNode(value) ? [withoutCast(value)] : [];
}

function withoutCast(node: BabelNode): BabelNode {
  return TYPE_CAST.test(node.type) ? withoutCast(node["expression"] as BabelNode) : node;
}

export function nodeAt(node: BabelNode | undefined, field: string): BabelNode | undefined {
  return nodesAt(node, field)[0];
}

export function spanOf({ start, end, loc }: BabelNode): Span {
  return { from: start, to: end, line: loc.start.line };
}

/** The name of an identifier, or the value of a literal. */
export function wordOf(node: BabelNode | undefined): string {
  if (node?.type === "PrivateName") return `#${wordOf(nodeAt(node, "id"))}`;
  return String(node?.["name"] ?? node?.["value"] ?? "");
}

export function isMemberAccess(node: BabelNode | undefined): boolean {
  return node?.type.endsWith("MemberExpression") === true && !node["computed"];
}

export function chainOf(node: BabelNode | undefined): Chain {
  if (isMemberAccess(node)) return [...chainOf(nodeAt(node, "object")), wordOf(nodeAt(node, "property"))];
  if (node?.type === "ThisExpression" || node?.type === "Super") return ["this"];
  return [node?.type.endsWith("Identifier") ? wordOf(node) : ""];
}

/** The names that a parameter or the left side of a declaration defines. */
export function namesIn(pattern: BabelNode): readonly string[] {
  if (pattern.type === "Identifier") return [wordOf(pattern)];
  const fields = ["properties", "elements", "value", "left", "argument", "parameter"];
  return fields.flatMap((field) => nodesAt(pattern, field)).flatMap(namesIn);
}

/** The module that `require("…")` or `import("…")` loads. */
export function loadedModule(node: BabelNode | undefined): string | undefined {
  if (node?.type === "AwaitExpression") return loadedModule(nodeAt(node, "argument"));
  const [callee, first] = [nodeAt(node, "callee"), nodeAt(node, "arguments")];
  const loads = callee?.type === "Import" || wordOf(callee) === "require";
  return loads && first?.type === "StringLiteral" ? wordOf(first) : undefined;
}
