/**
 * Each scorecard cell has a list of candidates: the trials and experiments that could show a defect in it. Every
 * candidate gets a result, so a cell with skipped trials can never look like a cell that has passed.
 */

export const CANDIDATE_STATES = ["failed", "open", "passed", "implied", "impossible"] as const;

/**
 * Priorities for `Candidate.rank`. If a scorecard cell has several untested candidates, it shows the reason with the
 * highest priority. Reasons that the user can act on rank high.
 */
export const RANKS = { failedRival: 2, failedSetup: 1, onlyListed: -1 } as const;

export interface Candidate {
  /** Describes the trial or experiment. The id stays the same between runs of the same test and service. */
  readonly id: string;
  readonly state: (typeof CANDIDATE_STATES)[number];
  /** The id of the `CandidateRule` that makes this trial unnecessary. */
  readonly rule?: string | undefined;
  /** Why the candidate is untested, or why `rule` makes it unnecessary. */
  readonly reason?: string | undefined;
  /** Set if the run is inconclusive because this candidate is untested (`open`). */
  readonly blocksPass?: true | undefined;
  /** The priority of this candidate's reason, from `RANKS`. The default is 0. */
  readonly rank?: number | undefined;
}

/**
 * A rule that makes a trial unnecessary. Each rule needs a test in Idemproof's suite with the rule's id in its title.
 */
export interface CandidateRule {
  readonly id: string;
  readonly state: "implied" | "impossible";
  readonly because: string;
}

/** Declares a rule that skips a trial, because another trial would show the same defects. */
export function implied(id: string, because: string): CandidateRule {
  return { id, state: "implied", because };
}

/** Declares a rule that skips a trial, because the situation that it tests cannot occur. */
export function impossible(id: string, because: string): CandidateRule {
  return { id, state: "impossible", because };
}

export function settledCandidate(id: string, rule: CandidateRule): Candidate {
  return { id, state: rule.state, rule: rule.id, reason: rule.because };
}

export function openCandidate(id: string, reason: string, blocksPass = false): Candidate {
  return { id, state: "open", reason, ...(blocksPass && { blocksPass }) };
}
