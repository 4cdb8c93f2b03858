/**
 * Describes the background work after an operation's response, such as a job: its statements, and the faults that can
 * be injected between them.
 */

/** A statement of the background work, or a commit of the request itself. */
export interface WorkStep {
  /** This step makes a change visible to other sessions. */
  readonly isPublished: boolean;
  /** The step is the poll that found the job. Only its result reveals that, so no fault can be injected before it. */
  readonly isPoll: boolean;
  readonly isCommit: boolean;
  readonly isRead: boolean;
  /** A second process runs the same code, so it can compete for the job. */
  readonly hasRival: boolean;
}

export interface Work {
  /**
   * The time from the response to the last background statement or call. It is the longer of two fault-free
   * measurements.
   */
  readonly delayMs: number;
  readonly steps: readonly WorkStep[];
  /** The steps at which the request itself commits a change. */
  readonly commits: readonly WorkStep[];
  /** The worker processes that take part and have only one instance. */
  readonly single: readonly string[];
}

export type WorkPosition = "before" | "after";

/** Names the phase before or after a step. `index` refers to `Work.steps` or `Work.commits`, depending on `list`. */
export function phaseOfWork(position: WorkPosition, list: "work" | "commit", index: number): string {
  return `${position}-${list}-${index + 1}`;
}

export function isPhaseOfWork(phase: string): boolean {
  return /^(before|after)-(work|commit)-\d+$/.test(phase);
}

/** The faults that are injected at one step of background work, or at one commit of its request. */
export const WORK_FAULTS = [
  "slow-commit",
  "commit-refused",
  "slow-worker",
  "worker-error",
  "kill-worker",
  "pause-worker",
] as const;

export function isWorkFault(fault: string): boolean {
  return WORK_FAULTS.some((one) => one === fault);
}

/** The time within which fault-free background work is sure to start, or to take its next step. */
export function quietMsOf({ delayMs }: Pick<Work, "delayMs">): number {
  return Math.round(1.5 * delayMs + 250);
}
