/**
 * The scorecard has a row for each route, and a column for each situation, such as a retry or a crash. A cell can pass
 * only if trials tested it.
 */

import { byRanks } from "../../core/by-ranks.ts";
import { CANDIDATE_STATES, type Candidate } from "./candidates.ts";

/** The columns, in their order, each with its heading and its meaning. */
export const SITUATIONS = {
  retry: { title: "retry", meaning: "The same request comes again after its response" },
  "at-once": { title: "at once", meaning: "A duplicate comes while the request or its job is running" },
  payload: { title: "payload", meaning: "A used key comes with another payload, object, or route" },
  user: { title: "user", meaning: "Another user sends the same key" },
  races: { title: "races", meaning: "The request races with other requests, or events come in another order" },
  errors: { title: "errors", meaning: "A statement or a call fails, or a response is lost, and the client retries" },
  crash: { title: "crash", meaning: "A process or the database is killed, and the client retries" },
  lease: { title: "lease", meaning: "The request stalls after a commit, so that any lease or lock expires" },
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
  /** Why the cell did not pass, or a remark on its pass. The text omits the route, so that equal reasons share a footnote. */
  readonly reason?: string | undefined;
  readonly trials: CellTrial[];
  /**
   * The trials that this cell needs, each with its result. They decide the cell's `state`. Absent for the `operations`
   * of a target file, and if not recorded.
   */
  readonly candidates?: Candidate[] | undefined;
  /** If the run ended early: about how many trials its list still has. */
  readonly trialsLeft?: number | undefined;
  /** In the column `races`: the routes with which the route has raced. */
  readonly partners?: string[] | undefined;
}

/**
 * Records in the history that a scorecard cell needs a trial that was not played. A cell is undecided if it has neither
 * a played trial nor a `CellGap`.
 */
export interface CellGap {
  readonly situation: SituationId;
  /**
   * The state of the candidate:
   * - `implied`, `impossible`: a rule makes its trial unnecessary.
   * - `listed`: it is untested, unless a trial or another entry has its id.
   * - `limit`: it is untested, and the run can still pass.
   * - `undecided`: it is untested, and the run cannot pass.
   */
  readonly kind: "implied" | "impossible" | "listed" | "limit" | "undecided";
  readonly reason: string;
  /** The id of the `Candidate` (the needed trial) that was not played. Default: `trial`, or else `reason`. */
  readonly candidate?: string;
  readonly rule?: string;
  /** The only cause is that the snapshot no longer fits the test. */
  readonly isOfSnapshot?: true;
  /** For a race between two routes: the other route. Its scorecard cell lists this untested race too. */
  readonly partner?: string | undefined;
  /** The description of the trial that never hit its breakpoint. */
  readonly trial?: string;
  /** If the run ended early: about how many trials the cell's list still has. */
  readonly trialsLeft?: number;
}

export const NO_TRIAL = "no trial was played";

/**
 * Derives the result of a scorecard cell from its candidates. The cell passes only if at least one candidate has
 * passed, and none has failed or is untested (`open`).
 */
export function markOf(candidates: readonly Candidate[]): Pick<ScoreCell, "state" | "reason"> {
  const ranked = candidates.toSorted((one, other) => (other.rank ?? 0) - (one.rank ?? 0));
  const [failed, open, passed, implied, impossible] = CANDIDATE_STATES.map((state) =>
    ranked.find((one) => one.state === state),
  );
  const blocking = candidates.find(({ blocksPass }) => blocksPass);
  if (failed) return { state: "fail", ...(failed.reason && { reason: failed.reason }) };
  if (blocking) return { state: "undecided", reason: blocking.reason };
  if (open) return { state: "limit", reason: open.reason };
  if (passed) return { state: "pass" };
  if (implied) return { state: "limit", reason: `${NO_TRIAL}, because ${implied.reason}` };
  return impossible ? { state: "impossible", reason: impossible.reason } : { state: "undecided", reason: NO_TRIAL };
}

/**
 * Adds candidates (needed trials) to a scorecard cell, and recomputes the cell's state. If several candidates have the
 * same id, the one with the worst result is kept.
 */
export function withCandidates(cell: Omit<ScoreCell, "state">, more: readonly Candidate[]): ScoreCell {
  const { reason: _, candidates: own = [], ...rest } = cell;
  const ranksOf = ({ state, blocksPass, rank = 0 }: Candidate) => [
    CANDIDATE_STATES.indexOf(state),
    Number(!blocksPass),
    -rank,
  ];
  const byId = new Map<string, Candidate>();
  for (const one of [...own, ...more])
    if (byRanks(ranksOf(one), ranksOf(byId.get(one.id) ?? one)) <= 0) byId.set(one.id, one);
  const candidates = [...byId.values()];
  return { ...rest, ...markOf(candidates), candidates };
}

/**
 * Converts the state of a scorecard cell or a trial to the state of a candidate, which `markOf` expects. The
 * `operations` of a target file need this, because they record no candidates.
 */
export const AS_CANDIDATE = {
  fail: { state: "failed" },
  undecided: { state: "open", blocksPass: true },
  limit: { state: "open" },
  pass: { state: "passed" },
  implied: { state: "implied" },
  impossible: { state: "impossible" },
} as const;

/** Merges the scorecard rows of one route. Each situation gets one cell, with the worst state among the rows. */
export function joinedCells(cells: readonly ScoreCell[]): ScoreCell[] {
  return SITUATION_IDS.flatMap((situation) => {
    const same = cells.filter((one) => one.situation === situation);
    if (same.length === 0) return [];
    const { state } = markOf(same.map((one) => ({ id: situation, ...AS_CANDIDATE[one.state] })));
    const reason = same.find((one) => one.state === state && one.reason)?.reason;
    const partners = [...new Set(same.flatMap((one) => one.partners ?? []))];
    const trialsLeft = same.reduce((sum, one) => sum + (one.trialsLeft ?? 0), 0);
    const candidates = same.flatMap((one) => one.candidates ?? []);
    return {
      situation,
      state,
      ...(reason && { reason }),
      ...(partners.length > 0 && { partners }),
      ...(trialsLeft > 0 && { trialsLeft }),
      trials: same.flatMap(({ trials }) => trials),
      ...(candidates.length > 0 && {
        candidates: withCandidates({ situation, trials: [] }, candidates).candidates,
      }),
    };
  });
}
