/** Compares two versions of a source file, and finds the smallest syntax nodes (pieces) that differ. */

import { declaredRoutesOf } from "./declared-routes.ts";
import type { Piece } from "./piece.ts";

export interface Edit {
  readonly kind: "added" | "changed" | "removed";
  /** The edited syntax node. Its `parent` is always a node of the new file version, even if this node was removed. */
  readonly piece: Piece;
  /** The syntax node as it was before the edit. It is set only if `kind` is `changed`. */
  readonly was?: Piece;
}

export function editsBetween(old: Piece, now: Piece): readonly Edit[] {
  const edits: Edit[] = old.code === now.code ? [] : [{ kind: "changed", piece: now, was: old }];
  const unpaired: (string | undefined)[] = old.children.map(keyOf);
  let last = -1;
  for (const piece of now.children) {
    const index = unpaired.indexOf(keyOf(piece), mayMove(piece) ? 0 : last + 1);
    const was = old.children[index];
    edits.push(...(was ? editsBetween(was, piece) : [{ kind: "added", piece } as const]));
    if (was) unpaired[index] = undefined;
    if (was && !mayMove(piece)) last = index;
  }
  const removed = old.children.filter((_, index) => unpaired[index] !== undefined);
  return [...edits, ...removed.map((one): Edit => ({ kind: "removed", piece: { ...one, parent: now } }))];
}

/** Returns a key by which a syntax node in the old file is matched with the same node in the new file. */
function keyOf(piece: Piece): string {
  const { kind, names, code } = piece;
  if (kind === "function" || kind === "list") return kind;
  if (names.length > 0 && names[0] !== "*") return `name ${names}`;
  const routes = declaredRoutesOf(piece);
  return routes ? JSON.stringify(routes) : `${kind} ${code}`;
}

/**
 * Whether code can move within its block without changing behaviour, as an import or a function can. For other code,
 * such as the registration of middleware, a move counts as an edit.
 */
function mayMove({ kind, names, defines, decorators }: Piece): boolean {
  return names.length > 0 && (kind === "import" || (defines !== undefined && decorators.length === 0));
}
