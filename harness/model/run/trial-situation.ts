/** The column of the scorecard to which a trial of a journey belongs. */

import type { RouteTrial } from "./route-group.ts";
import type { CellGap, SituationId } from "./scorecard.ts";
import type { TrialFamily, TrialIdentity } from "./trial-identity.ts";

const OF_FAMILIES: Readonly<Record<TrialFamily, SituationId>> = {
  repeat: "retry",
  "late-repeat": "retry",
  "duplicate-race": "at-once",
  "job-race": "at-once",
  "route-race": "races",
  "pair-race": "races",
  limit: "races",
  order: "races",
  lease: "lease",
  retention: "expiry",
  "database-crash": "crash",
  fault: "errors",
  "other-payload": "payload",
  "other-user": "user",
  "other-object": "payload",
  "other-route": "payload",
  "other-request": "payload",
};

export function situationOfFamily(family: TrialFamily, hasKill: boolean): SituationId {
  return hasKill && family !== "lease" ? "crash" : OF_FAMILIES[family];
}

/** The scorecard column of a trial. A baseline has none. */
export function situationOfTrial({ end, words }: RouteTrial): SituationId {
  if (end.situation === undefined) throw new Error(`the trial ${words} has no column of the scorecard`);
  return end.situation;
}

export const RATE_LIMITED =
  "the service's own rate limit refused requests with 429. Raise that limit or switch it off in start.env";

/** The gap of a trial that could not be played. */
export interface MissedGap extends CellGap {
  readonly identity?: TrialIdentity;
  readonly isRateLimited?: boolean;
}

export function missedGap(
  situation: SituationId,
  trial: string,
  facts: Pick<MissedGap, "identity" | "isRateLimited" | "candidate"> = {},
): MissedGap {
  const reason = facts.isRateLimited
    ? RATE_LIMITED
    : `not reached: ${trial}. Let the service take the same steps each time, and poll at least once a second`;
  return { situation, kind: "undecided", reason, trial, ...facts };
}
