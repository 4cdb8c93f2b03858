/** Compares two versions of a file, and finds the smallest pieces that differ. */

import { declaredRoutesOf } from "./declared-routes.ts";
import type { Piece } from "./piece.ts";

export interface Edit {
  readonly kind: "added" | "changed" | "removed";
  /** The edited piece. Its `parent` is always in the new version of the file, even if the piece was removed. */
  readonly piece: Piece;
  /** The old version of a changed piece. */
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

/** Returns the key that pairs the old version of a piece with its new version. */
function keyOf(piece: Piece): string {
  const { kind, names, code } = piece;
  if (kind === "function" || kind === "list") return kind;
  if (names.length > 0 && names[0] !== "*") return `name ${names}`;
  const routes = declaredRoutesOf(piece);
  return routes ? JSON.stringify(routes) : `${kind} ${code}`;
}

/** Whether a piece can move without changing behaviour. The order of other pieces, such as middleware, matters. */
function mayMove({ kind, names, defines, decorators }: Piece): boolean {
  return names.length > 0 && (kind === "import" || (defines !== undefined && decorators.length === 0));
}
