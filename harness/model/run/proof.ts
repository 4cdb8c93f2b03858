/** What a run shows about itself: would a defect at each place have failed it? */

/** What the judge makes of a planted defect. `asks`: it raises a question, or the run is inconclusive. */
export const REACTIONS = ["fails", "asks", "passes"] as const;

export type Reaction = (typeof REACTIONS)[number];

/** `excused`: the target file or the evidence allows it. `untried`: no operation of the run could take the defect. */
export const CONTROL_RESULTS = [...REACTIONS, "excused", "untried"] as const;

export type ControlResult = (typeof CONTROL_RESULTS)[number];

/** One line of the proof: a table, a column, a query, or a route that one operation or group writes to. */
export interface PlaceProof {
  readonly operation: string;
  /** Such as `payments`, `wallets.balance`, or `POST /charges at stripe`. */
  readonly name: string;
  /** What one operation writes there, such as `1 row`. Left out for a column. */
  readonly amount?: string | undefined;
  readonly second: ControlResult;
  readonly missing: ControlResult;
  /** For `excused`, such as `ignored by the file`. */
  readonly excuse?: string | undefined;
}
