/**
 * `reach.ts` searches for the requests that an edit affects. The rules for each kind of code, in the other files of
 * this folder, add to that search through this interface.
 */
import type { CoveredRequest } from "../../model/target/selection.ts";
import type { Piece } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";

/** Says how the search has reached a piece of code. */
export interface Trail {
  /**
   * `edit`: the code contains the edit.
   * `user`: the code uses other code that has changed.
   * `further`: coverage has already shown some affected routes, and the search only looks for more. If the users of
   * some code are unknown, this step selects no route, while the other steps select all routes.
   */
  readonly step: "edit" | "user" | "further";
  /** If set, only this property of the value has changed, such as `fee` in the object `config`. */
  readonly member?: string | undefined;
}

export interface Search {
  readonly evidence: Evidence;
  add(requests: readonly CoveredRequest[]): void;
  /** Selects all routes, and records the reason. Does nothing if `piece` is in a file that has not run. */
  addAll(piece: Piece, because: string): void;
  follow(piece: Piece | undefined, trail: Trail): void;
  followFunctionsIn(piece: Piece, trail: Trail): void;
}
