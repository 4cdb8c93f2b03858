/** Pure functions for the decisions within a trial's steps, such as which replica gets a request. */

import type { FaultStep } from "../../../model/run/fault.ts";
import type { HandlerFault, HandlerPoint, ObjectStep, TrialPlan } from "../../../model/run/trial-plan.ts";
import type { Process } from "../background/job-pace.ts";
import type { Action } from "../gate/breakpoints.ts";

export type StepOf<Kind> = Extract<ObjectStep, { do: Kind }>;

/**
 * The competitor runs on replica 1, and the paused request on replica 0, so that an in-memory lock cannot hide a race.
 */
export const OTHER_REPLICA = 1;

/**
 * Chooses the replica for the competing request. A trial that pauses after a statement (`isAfter`) looks for races on
 * in-memory state. In such a trial, the competing request must go to the process of the paused request.
 */
export function replicaOfRival(paused: Process, isAfter = false): number {
  return isAfter ? Number(paused) || 0 : OTHER_REPLICA;
}

/** Chooses the replica for a request. A repeat goes to another replica, which does not remember the first request. */
export function replicaOfDelivery(kind: TrialPlan["kind"], stepIndex: number): number {
  return kind === "repeat" ? stepIndex : 0;
}

/**
 * Whether to wait for the previous request's background job before this step injects a fault into its own request.
 * That job may send a similar statement, and the fault would then hit the job by mistake.
 */
export function awaitsEarlierJob(step: ObjectStep, previous: ObjectStep | undefined): boolean {
  return step.do === "fail" && !step.fault.at.isLate && previous?.do === "deliver";
}

/**
 * Lists the calls whose outcome the service cannot know after a fault. If the fault drops the reply to a call, the list
 * has only that call. If it makes a call fail, the list is empty. After a kill or a fault at a statement, the list has
 * every call made so far.
 */
export function callsInDoubtOf(id: HandlerFault["id"], at: HandlerPoint, begun: readonly string[]): readonly string[] {
  if (at.kind !== "call" || id === "kill") return begun;
  return id === "reply-lost" ? [at.place] : [];
}

/** Whether the service may repeat the failed call later. A kill ends its timers, and an outage has its own waits. */
export function mayBeRetried({ id, form, at, thenKills }: HandlerFault): boolean {
  return at.kind === "call" && id !== "kill" && !thenKills && form !== "decline" && form !== "outage";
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
