/** The search of `reach.ts`, as its rules see it. */
import type { CoveredRequest } from "../../model/target/selection.ts";
import type { Piece } from "../syntax/piece.ts";
import type { Evidence } from "./evidence.ts";

/** How the search came to a piece. */
export interface Trail {
  /**
   * `edit`: the piece contains the edit. `user`: it uses a piece that has changed. `further`: the recording has shown
   * where the changed code runs, and the search only looks for more routes. An unknown end then selects nothing.
   */
  readonly step: "edit" | "user" | "further";
  /** Only this member of the piece's value has changed. */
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
