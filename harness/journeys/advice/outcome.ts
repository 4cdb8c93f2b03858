/** Classifies the harm that a failed trial would do to users. The harm determines the failure's rank and headline. */

import { DAMAGES, type Damage } from "../../model/run/damage.ts";
import type { KeyUse } from "../../model/run/key-use.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateChange, StateDifference } from "../../model/run/state-changes.ts";
import { isRaceForLimit } from "../../model/run/trial-plan.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import type { Assessment } from "../judge/assessment.ts";
import { writesOnce } from "../judge/right-ends.ts";
import { damageOf } from "../judge/roles/rank.ts";

export interface Outcome {
  readonly group: RouteGroup;
  readonly trial: ConfirmedTrial;
  readonly assessment: Assessment;
  readonly kind: ViolationKind;
  /** The most harmful difference in the stored state. Undefined if only the responses are wrong. */
  readonly worst: StateDifference | undefined;
  /** The other route that took part in the trial, if any. */
  readonly partner: string | undefined;
  readonly keyUse: KeyUse | undefined;
}

export function damageOfTrial(outcome: Outcome): Damage {
  const { group, kind, worst, keyUse } = outcome;
  const damages: readonly (Damage | false | undefined)[] = [
    worst && damageOf(group, worst),
    (hasPassedLimit(outcome) || outcome.trial.plan?.flow !== undefined) && "wrong-amount",
    kind === "not-refused" && (keyUse === undefined || keyUse.by === "payload" ? "lost-write" : "foreign-data"),
    kind === "several-results" && keyUse?.by === "user" && "foreign-data",
    lacksItsWrite(outcome) && "lost-write",
  ];
  return DAMAGES.find((damage) => damages.includes(damage)) ?? "other";
}

/** Whether all racing requests succeeded, although every sequential order refuses one of them. */
export function hasTwoWinners({ trial, assessment }: Outcome): boolean {
  const isAccepted = trial.end.responses.every(({ reading }) => reading === "success");
  return assessment.response?.kind === "extra-effect" && !trial.fault && isAccepted;
}

export function hasPassedLimit(outcome: Outcome): boolean {
  const { plan } = outcome.trial;
  return plan !== undefined && isRaceForLimit(plan) && hasTwoWinners(outcome);
}

/** If the recorded request was refused, the same refusal has the reading `success`. Its user would not call it one. */
export function hasSuccess({ trial }: Outcome): boolean {
  return trial.end.responses.some(({ reading, status }) => reading === "success" && status < 400);
}

/**
 * Whether the route's request was always refused in a trial without a fault, but still left its write. The worst
 * difference must be in a place that the request normally writes, and that the closest baseline does not change.
 */
export function wasRefusedWithEffect({ group, trial, assessment, worst }: Outcome): boolean {
  const own = trial.end.responses.filter(({ member }) => member === group.name);
  const isRefused = own.length > 0 && own.every(({ reading }) => reading === "refusal") && !trial.fault;
  const hasPlace = (changes: readonly StateChange[]) => changes.some(({ place }) => place === worst?.change.place);
  return isRefused && hasPlace(writesOnce(group)) && !hasPlace(assessment.clean.end.changes);
}

/** Whether the client got a success, although an expected write is missing and its table is untouched. */
function lacksItsWrite(outcome: Outcome): boolean {
  const { worst, assessment } = outcome;
  const isWritten = assessment.changes.some(({ place }) => place === worst?.change.place);
  return hasSuccess(outcome) && worst?.side === "missing" && worst.change.kind !== "call" && !isWritten;
}
