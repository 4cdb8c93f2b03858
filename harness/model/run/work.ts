/** The work that follows the response of an operation, such as a job: its statements, and the faults between them. */

/** A statement of the work, or a commit of the request. */
export interface WorkStep {
  /** Others see a change from here on. */
  readonly isPublished: boolean;
  /** A poll that found the job. Only its result shows that, so no fault can come before it. */
  readonly isPoll: boolean;
  readonly isCommit: boolean;
  readonly isRead: boolean;
  /** A second process runs the same code. */
  readonly hasRival: boolean;
}

export interface Work {
  /** From the response to the last statement or call, in the slower of two clean operations. */
  readonly delayMs: number;
  readonly steps: readonly WorkStep[];
  /** The steps with which the request itself publishes something. */
  readonly commits: readonly WorkStep[];
  /** The processes beside the replicas that take part, and of which only one runs. */
  readonly single: readonly string[];
}

export type WorkPosition = "before" | "after";

/** `index`: among `steps`, or among `commits`. */
export function phaseOfWork(position: WorkPosition, list: "work" | "commit", index: number): string {
  return `${position}-${list}-${index + 1}`;
}

export function isPhaseOfWork(phase: string): boolean {
  return /^(before|after)-(work|commit)-\d+$/.test(phase);
}

/** Each of these is placed at one step of the work, or at one commit of its request. */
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

/** The time in which clean work certainly begins, or takes its next step. */
export function quietMsOf({ delayMs }: Pick<Work, "delayMs">): number {
  return Math.round(1.5 * delayMs + 250);
}
