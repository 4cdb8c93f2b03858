/**
 * The scorecard has a row for each route, and a column for each situation, such as a retry or a crash. A cell can pass
 * only if trials tested it.
 */

/** The columns, in their order, each with its heading and its meaning. */
export const SITUATIONS = {
  retry: { title: "retry", meaning: "The same request comes again after its response" },
  "at-once": { title: "at once", meaning: "A duplicate comes while the request or its job is running" },
  payload: { title: "payload", meaning: "A used key comes with another payload, object, or route" },
  user: { title: "user", meaning: "Another user sends the same key" },
  races: { title: "races", meaning: "The request races with other requests, or events come in another order" },
  errors: { title: "errors", meaning: "A statement or a call fails, or a response is lost, and the client retries" },
  crash: { title: "crash", meaning: "A process or the database is killed, and the client retries" },
  lease: { title: "lease", meaning: "A lease or a lock expires while its owner is paused" },
  expiry: { title: "expiry", meaning: "The key grows old, the cleanup runs, and the request comes again" },
} as const;

export type SituationId = keyof typeof SITUATIONS;

export const SITUATION_IDS = Object.keys(SITUATIONS) as [SituationId, ...SituationId[]];

/** The states of a cell, worst first, shown as `✗`, `?`, `–`, `✓`, and `·`. Only the first two change the exit code. */
export const CELL_STATES = ["fail", "undecided", "limit", "pass", "impossible"] as const;

export type CellState = (typeof CELL_STATES)[number];

export const TRIAL_RESULTS = ["right", "failed", "undecided", "not-reached"] as const;

export interface CellTrial {
  /** What the trial did. */
  readonly name: string;
  readonly result: (typeof TRIAL_RESULTS)[number];
  /** What the clients got, and what was wrong. */
  readonly detail?: string | undefined;
}

export interface ScoreCell {
  readonly situation: SituationId;
  readonly state: CellState;
  /** Why the cell did not pass, or what its pass leaves out. The text omits the route, so that equal reasons share a footnote. */
  readonly reason?: string | undefined;
  readonly trials: CellTrial[];
  /** If the run ended early: about how many trials its list still has. */
  readonly trialsLeft?: number | undefined;
  /** In the column `races`: the routes with which the route has raced. */
  readonly partners?: string[] | undefined;
}

/** Explains why a scorecard cell lacks trials. A cell with neither a trial nor such an explanation is undecided. */
export interface CellGap {
  readonly situation: SituationId;
  /**
   * - `impossible`: the situation cannot occur. Applies only if the cell has no trial.
   * - `partial`: some trials were skipped. The cell can still pass, with a footnote.
   * - `limit`: the cell does not pass, for a reason that the user has chosen or can accept.
   * - `undecided`: the missing trials could hide a defect, so the run cannot pass.
   */
  readonly kind: "impossible" | "partial" | "limit" | "undecided";
  readonly reason: string;
  /** The description of the trial that never hit its breakpoint. */
  readonly trial?: string;
  /** If the run ended early: about how many trials the cell's list still has. */
  readonly trialsLeft?: number;
}

/** Merges the scorecard rows of one route. Each situation gets one cell, with the worst state among the rows. */
export function joinedCells(cells: readonly ScoreCell[]): ScoreCell[] {
  return SITUATION_IDS.flatMap((situation) => {
    const same = cells.filter((one) => one.situation === situation);
    const state = CELL_STATES.find((worst) => same.some((one) => one.state === worst));
    const reason = same.find((one) => one.state === state && one.reason)?.reason;
    const partners = [...new Set(same.flatMap((one) => one.partners ?? []))];
    const trialsLeft = same.reduce((sum, one) => sum + (one.trialsLeft ?? 0), 0);
    return state
      ? {
          situation,
          state,
          ...(reason && { reason }),
          ...(partners.length > 0 && { partners }),
          ...(trialsLeft > 0 && { trialsLeft }),
          trials: same.flatMap(({ trials }) => trials),
        }
      : [];
  });
}
