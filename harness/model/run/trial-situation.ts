/** The column of the scorecard to which a trial of a journey belongs. */

import { keyUseIn } from "./key-use.ts";
import type { RouteGroup, RouteTrial } from "./route-group.ts";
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

/** The scorecard column of a trial. For older histories, which do not store it, the column is derived from the kind of trial. */
export function situationOfTrial(group: RouteGroup, trial: RouteTrial): SituationId {
  const { situation, identity } = trial.end;
  return situation ?? situationOfFamily(identity?.family ?? olderFamily(group, trial), trial.fault?.id === "kill");
}

export const RATE_LIMITED =
  "the service's own rate limit refused requests with 429. Raise that limit or switch it off in start.env";

/** The gap of a trial that could not be played. Older histories lack these fields. */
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

function olderFamily(group: RouteGroup, trial: RouteTrial): TrialFamily {
  if (trial.fault) return "fault";
  if (trial.end.hasExpired) return "lease";
  if (trial.kind === "variation") return keyUseIn(group, trial)?.by === "user" ? "other-user" : "other-payload";
  if (trial.sent.some((member) => member !== group.name)) return "pair-race";
  return trial.kind === "repeat" ? "repeat" : "duplicate-race";
}
