/**
 * `reach.ts` searches for the requests that an edit affects. The rules for each kind of code, in the other files of
 * this folder, add to that search through this interface.
 */
import type { CoveredRequest } from "../../model/target/selection.ts";
import type { Piece } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";

/** Says why the search for affected routes has arrived at a piece of code. */
export interface Trail {
  /**
   * `edit`: the code contains the edit.
   * `user`: the code uses other code that has changed.
   * `further`: some affected routes are already known, and the search only looks for more.
   * If we cannot tell which routes use the code, `edit` and `user` select all routes, but `further` adds none.
   */
  readonly step: "edit" | "user" | "further";
  /** If set, only this property of the value has changed, such as `fee` in the object `config`. */
  readonly member?: string | undefined;
}

export interface Search {
  readonly evidence: Evidence;
  add(requests: readonly CoveredRequest[]): void;
  /** Selects all routes, and stores the reason. Does nothing if `piece` is in a file that never ran. */
  addAll(piece: Piece, because: string): void;
  follow(piece: Piece | undefined, trail: Trail): void;
  followFunctionsIn(piece: Piece, trail: Trail): void;
}
