/** What tells one trial of a route from another, in every run: no id, seed, statement, or line of code is a part of it. */

/** The trials of one family tend to fail for one cause. */
export const TRIAL_FAMILIES = [
  "repeat",
  "late-repeat",
  "duplicate-race",
  "job-race",
  /** Two different requests of one route. */
  "route-race",
  /** With a request of another route. */
  "pair-race",
  "limit",
  "order",
  "lease",
  "fault",
  "other-payload",
  "other-user",
  "other-object",
  "other-route",
  "other-request",
  "retention",
  "database-crash",
] as const;

export type TrialFamily = (typeof TRIAL_FAMILIES)[number];

export interface TrialIdentity {
  readonly family: TrialFamily;
  /** Such as `an error at a write to orders`. Files of known failures have it, so its words must never change. */
  readonly name: string;
  /** From 2: which of several equal points it disturbs. Moved code changes this. */
  readonly nth?: number | undefined;
  /** A duplicate arrives while its fault is held back. */
  readonly hasDuplicate?: true | undefined;
  /** The other route of a race. */
  readonly partner?: string | undefined;
}

/** A burst and a held interleaving are the same race. */
export function raceWith(partner: string): TrialIdentity {
  return { family: "pair-race", name: `a race with ${partner}`, partner };
}

/** The judge expects more of these two trials than of the others in their families. */
export const RETRY_AT_LIMIT: TrialIdentity = { family: "limit", name: "a retry of the last allowed request" };
export const JOB_AFTER_ITS_END: TrialIdentity = { family: "late-repeat", name: "a poll after its job has ended" };
