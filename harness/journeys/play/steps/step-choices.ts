/** The choices within the steps of a trial that need no running service. */

import type { FaultStep } from "../../../model/run/fault.ts";
import type { HandlerFault, HandlerPoint, ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import type { Process } from "../background/job-pace.ts";
import type { Action } from "../gate/breakpoints.ts";

export type StepOf<Kind> = Extract<ObjectStep, { do: Kind }>;

/** A paused request runs on replica 0. A lock in its memory must not protect it from its competitor. */
export const OTHER_REPLICA = 1;

/** A pause after a statement tests in-memory state, so the competing request then goes to the paused process. */
export function replicaOfRival(paused: Process, isAfter = false): number {
  return isAfter ? Number(paused) || 0 : OTHER_REPLICA;
}

/** A repeat goes to another replica, which has nothing of the first request in its memory. */
export function replicaOfDelivery(kind: TrialPlan["kind"], stepIndex: number): number {
  return kind === "repeat" ? stepIndex : 0;
}

/** The job of an earlier request may send a statement like the one to fail, and so take the fault of the handler. */
export function awaitsEarlierJob(step: ObjectStep, previous: ObjectStep | undefined): boolean {
  return step.do === "fail" && !step.fault.at.isLate && previous?.do === "deliver";
}

/**
 * A fault at a call leaves only that call in doubt, and only if it took effect.
 * A kill or a failed statement may keep the service from recording any call that it has made.
 */
export function callsInDoubtOf(id: HandlerFault["id"], at: HandlerPoint, begun: readonly string[]): readonly string[] {
  if (at.kind !== "call" || id === "kill") return begun;
  return id === "reply-lost" ? [at.place] : [];
}

export function actionOf({ id, form }: HandlerFault): Action {
  if (form === "deadlock" || form === "decline" || form === "throttle") return form;
  if (form === "timeout") return "go";
  return id === "kill" || id === "reply-lost" ? "cut" : "fail";
}

export function faultStepOf({ id, at }: HandlerFault, operation: string): FaultStep {
  if (id === "response-lost") return { fault: "reset-after-execution", link: "client", replica: 0 };
  if (id === "kill") return { fault: at.isLate ? "kill-worker" : "kill-replica" };
  // The breakpoint makes the call fail, so the mock needs no failure behaviour of its own.
  if (at.kind === "call" || at.kind === "lookup")
    return { fault: "processor", operation, behaviours: [], call: at.place };
  return id === "reply-lost" ? { fault: "reply-lost" } : { fault: "write-refused" };
}
