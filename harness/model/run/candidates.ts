/**
 * A cell of the scorecard is a list of candidates: the trials, and the experiments, that could show a defect in it.
 * Each candidate is accounted for, so a list that was cut can never look like a list that has passed.
 */

export const CANDIDATE_STATES = ["failed", "open", "passed", "implied", "impossible"] as const;

/** The open candidate with the highest rank gives a cell its reason. A user can act on a failed rival or a failed setup. */
export const RANKS = { failedRival: 2, failedSetup: 1, onlyListed: -1 } as const;

export interface Candidate {
  /** Says what would be tried. It is the same in each run of one test on one service. */
  readonly id: string;
  readonly state: (typeof CANDIDATE_STATES)[number];
  /** The id of the rule that makes it implied or impossible. Older histories name none. */
  readonly rule?: string | undefined;
  /** Why it is open, or why its rule holds. */
  readonly reason?: string | undefined;
  /** Set if this open candidate makes the run inconclusive. */
  readonly blocksPass?: true | undefined;
  /** One of `RANKS`. The default is 0. */
  readonly rank?: number | undefined;
}

/** The only excuse for a candidate that is not played. Each rule needs a test that has its id in the title. */
export interface CandidateRule {
  readonly id: string;
  readonly state: "implied" | "impossible";
  readonly because: string;
}

/** Declares a rule by which another candidate shows each defect that this one could show. */
export function implied(id: string, because: string): CandidateRule {
  return { id, state: "implied", because };
}

/** Declares a rule by which a candidate cannot occur. */
export function impossible(id: string, because: string): CandidateRule {
  return { id, state: "impossible", because };
}

export function settledCandidate(id: string, rule: CandidateRule): Candidate {
  return { id, state: rule.state, rule: rule.id, reason: rule.because };
}

export function openCandidate(id: string, reason: string, blocksPass = false): Candidate {
  return { id, state: "open", reason, ...(blocksPass && { blocksPass }) };
}
