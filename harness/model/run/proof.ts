/** The self-check of a run: would a defect at each table or route have made the run fail? */

/** How the judge reacts to a planted defect. `asks` means a question to the user, or an inconclusive run. */
export const REACTIONS = ["fails", "asks", "passes"] as const;

export type Reaction = (typeof REACTIONS)[number];

/**
 * `excused`: the target file or the evidence allows the defect. `untried`: the defect could not be planted in any
 * operation.
 */
export const CONTROL_RESULTS = [...REACTIONS, "excused", "untried"] as const;

export type ControlResult = (typeof CONTROL_RESULTS)[number];

/** One row of the self-check: a table, a column, a query, or a route that one operation or group writes to. */
export interface PlaceProof {
  readonly operation: string;
  /** The table, column, or route, such as `payments`, `wallets.balance`, or `POST /charges at stripe`. */
  readonly name: string;
  /** How much one operation writes to this place, such as `1 row`. Absent for a column. */
  readonly amount?: string | undefined;
  readonly second: ControlResult;
  readonly missing: ControlResult;
  /** The reason for an `excused` result, such as `ignored by the file`. */
  readonly excuse?: string | undefined;
}
