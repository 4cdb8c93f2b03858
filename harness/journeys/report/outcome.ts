/** What a failed trial of a journey has done to its users. Its rank and its headline both follow from this. */

import { DAMAGES, type Damage } from "../../model/run/damage.ts";
import type { KeyUse } from "../../model/run/key-use.ts";
import type { ConfirmedTrial } from "../../model/run/recipe.ts";
import type { RouteGroup } from "../../model/run/route-group.ts";
import type { StateDifference } from "../../model/run/state-changes.ts";
import { isRaceForLimit } from "../../model/run/trial-plan.ts";
import type { ViolationKind } from "../../model/run/violation-kind.ts";
import type { Assessment } from "../judge/assessment.ts";
import { damageOf } from "../judge/roles/rank.ts";

export interface Outcome {
  readonly group: RouteGroup;
  readonly trial: ConfirmedTrial;
  readonly assessment: Assessment;
  readonly kind: ViolationKind;
  /** Undefined: only the responses are wrong. */
  readonly worst: StateDifference | undefined;
  /** Another route of the trial. */
  readonly partner: string | undefined;
  readonly keyUse: KeyUse | undefined;
}

export function damageOfTrial(outcome: Outcome): Damage {
  const { group, kind, worst, keyUse } = outcome;
  const damages: readonly (Damage | false | undefined)[] = [
    worst && damageOf(group, worst),
    hasPassedLimit(outcome) && "wrong-amount",
    kind === "not-refused" && (keyUse === undefined || keyUse.by === "payload" ? "lost-write" : "foreign-data"),
    kind === "several-results" && keyUse?.by === "user" && "foreign-data",
    lacksItsWrite(outcome) && "lost-write",
  ];
  return DAMAGES.find((damage) => damages.includes(damage)) ?? "other";
}

/** All requests got a success, and no order of them gives that. */
export function hasTwoWinners({ trial, assessment }: Outcome): boolean {
  const isAccepted = trial.end.responses.every(({ reading }) => reading === "success");
  return assessment.response?.kind === "extra-effect" && !trial.fault && isAccepted;
}

export function hasPassedLimit(outcome: Outcome): boolean {
  const { plan } = outcome.trial;
  return plan !== undefined && isRaceForLimit(plan) && hasTwoWinners(outcome);
}

export function hasSuccess({ trial }: Outcome): boolean {
  return trial.end.responses.some(({ reading }) => reading === "success");
}

/** The client has a success, and nothing of its request is stored. */
function lacksItsWrite(outcome: Outcome): boolean {
  const { worst, assessment } = outcome;
  const isWritten = assessment.changes.some(({ place }) => place === worst?.change.place);
  return hasSuccess(outcome) && worst?.side === "missing" && worst.change.kind !== "call" && !isWritten;
}
