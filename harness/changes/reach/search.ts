/** The interface through which the rules of this folder continue the search in `reach.ts`. */
import type { CoveredRequest } from "../../model/target/selection.ts";
import type { Piece } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";

/** Says how the search has reached a piece of code. */
export interface Trail {
  /**
   * `edit`: the piece contains the edit.
   * `user`: the piece uses code that has changed.
   * `further`: coverage has already shown some affected routes, and the search only looks for more. Code with unknown
   * users then selects no route.
   */
  readonly step: "edit" | "user" | "further";
  /** If set, only this member of the piece's value has changed. */
  readonly member?: string | undefined;
}

export interface Search {
  readonly evidence: Evidence;
  add(requests: readonly CoveredRequest[]): void;
  /** Selects all routes, unless the piece is in a file that never runs. */
  addAll(piece: Piece, because: string): void;
  follow(piece: Piece | undefined, trail: Trail): void;
  followFunctionsIn(piece: Piece, trail: Trail): void;
}
