/** Compares two versions of a source file, and finds the smallest syntax nodes that differ. */

import { declaredRoutesOf } from "./declared-routes.ts";
import type { SyntaxNode } from "./syntax-node.ts";

export interface Edit {
  readonly kind: "added" | "changed" | "removed";
  /** The edited syntax node. Its `parent` is always a node of the new file version, even if this node was removed. */
  readonly node: SyntaxNode;
  /** The syntax node as it was before the edit. It is set only if `kind` is `changed`. */
  readonly was?: SyntaxNode;
}

export function editsBetween(old: SyntaxNode, now: SyntaxNode): readonly Edit[] {
  const edits: Edit[] = old.code === now.code ? [] : [{ kind: "changed", node: now, was: old }];
  const unpaired: (string | undefined)[] = old.children.map(keyOf);
  let last = -1;
  for (const node of now.children) {
    const index = unpaired.indexOf(keyOf(node), mayMove(node) ? 0 : last + 1);
    const was = old.children[index];
    edits.push(...(was ? editsBetween(was, node) : [{ kind: "added", node } as const]));
    if (was) unpaired[index] = undefined;
    if (was && !mayMove(node)) last = index;
  }
  const removed = old.children.filter((_, index) => unpaired[index] !== undefined);
  return [...edits, ...removed.map((one): Edit => ({ kind: "removed", node: { ...one, parent: now } }))];
}

/** Returns a key by which a syntax node in the old file is matched with the same node in the new file. */
function keyOf(node: SyntaxNode): string {
  const { kind, names, code } = node;
  if (kind === "function" || kind === "list") return kind;
  if (names.length > 0 && names[0] !== "*") return `name ${names}`;
  const routes = declaredRoutesOf(node);
  return routes ? JSON.stringify(routes) : `${kind} ${code}`;
}

/**
 * Whether code can move within its block without changing behaviour, as an import or a function can. For other code,
 * such as the registration of middleware, a move counts as an edit.
 */
function mayMove({ kind, names, defines, decorators }: SyntaxNode): boolean {
  return names.length > 0 && (kind === "import" || (defines !== undefined && decorators.length === 0));
}
