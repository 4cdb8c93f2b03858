/** Identifies a trial of a route in a way that is stable across runs: without ids, seeds, SQL text, or line numbers. */

/** A family groups similar trials, which tend to fail for the same cause. */
export const TRIAL_FAMILIES = [
  "repeat",
  "late-repeat",
  "duplicate-race",
  "job-race",
  /** A race between two different requests to the same route. */
  "route-race",
  /** A race with a request to another route. */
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
  /**
   * The trial's name, such as `an error at a write to orders`.
   * Files of known failures store it, so the wording must never change.
   */
  readonly name: string;
  /**
   * Which of several similar steps the trial targets.
   * Absent for the first. Reordering the service's code changes this number.
   */
  readonly nth?: number | undefined;
  /** A duplicate arrives while the request is paused just before its fault. */
  readonly hasDuplicate?: true | undefined;
  /** The other route of a race. */
  readonly partner?: string | undefined;
}

/** A race has the same identity whether its requests were sent simultaneously or interleaved with a breakpoint. */
export function raceWith(partner: string): TrialIdentity {
  return { family: "pair-race", name: `a race with ${partner}`, partner };
}

/** Extracts the other route from the name of a `pair-race` trial. */
export function partnerIn(name: string): string {
  return name.slice(raceWith("").name.length);
}

export const RACE_IN_ROUTE: TrialIdentity = { family: "route-race", name: "a race with another request of its route" };
export const RACE_AT_LIMIT: TrialIdentity = { family: "limit", name: "a race for the last place" };

/** The circumstance of a fault that comes after the last commit and the last call. No transaction can mend its harm. */
export const AFTER_ALL_WORK = "after all commits and calls";

/** The starting state in which the service's own rate limit has refused a request, and has ended since. */
export const AFTER_RATE_LIMIT = "after the end of a rate limit";

/** The next three trials are judged by stricter rules than the others of their families. */
export const RETRY_AT_LIMIT: TrialIdentity = { family: "limit", name: "a retry of the last allowed request" };
export const RETRY_AFTER_429: TrialIdentity = { family: "fault", name: "a retry after the service's own 429" };
export const JOB_AFTER_ITS_END: TrialIdentity = { family: "late-repeat", name: "a poll after its job has ended" };
