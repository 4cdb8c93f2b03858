/** Identifies a trial. The id is the same in every run of one test, even on another version of the service. */
import type { TrialIdentity } from "./trial-identity.ts";

export interface TrialId extends Pick<TrialIdentity, "family" | "name" | "nth"> {
  /** The recorded request, such as `POST /orders #2`. */
  readonly request: string;
  /** The state in which the trial begins. Absent for the state in which the test sent the request. */
  readonly start?: string | undefined;
}

export function trialIdOf(request: string, { family, name, nth }: TrialIdentity, start: string | undefined): TrialId {
  return { request, start, family, name, nth };
}

/** Whether both trials disturb one request in one state in the same way. `nth` may differ, as when a statement moves. */
export function isSameDisturbance(one: TrialId, other: TrialId): boolean {
  return (["request", "start", "family", "name"] as const).every((field) => one[field] === other[field]);
}

export function isSameTrial(one: TrialId, other: TrialId): boolean {
  return isSameDisturbance(one, other) && one.nth === other.nth;
}
