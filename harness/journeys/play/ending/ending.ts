/** The context shared by the steps that finish a trial: retrying, waiting, and simulating elapsed time. */

import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { StateDifference } from "../../../model/run/state-changes.ts";
import type { PendingTimer } from "../../../service/hooks/scheduled-timers.ts";
import type { Play } from "../play.ts";

export interface Ending {
  readonly play: Play;
  review(): TrialReview;
  /** All differences to the baseline of these requests, also those that the policy tolerates. */
  differencesTo(sequence: readonly string[]): readonly StateDifference[];
  /** Whether an earlier trial had the same result after all waits, so that waiting again is pointless. */
  isKnown(review: TrialReview): boolean;
  /** The request that a scheduler would send again after a fault, even if it succeeded. */
  readonly scheduled: string | undefined;
  /** Sends an idempotent request one last time, and returns whether that changed the stores. */
  repeat(): Promise<boolean>;
  /** Reports a timer that the trial has caused, and could neither fire nor wait for. */
  notePendingTimer(timer: PendingTimer): void;
  /** Reports that a retry after `waitMs` would be missed, because the service does not show its timers. */
  noteUnseenTimers(waitMs: number): void;
}

/** How much time to simulate so that a typical lease expires, a claimed idempotency key is freed, or a delayed job runs. */
export const AGES_MS = { lease: 65_000, claim: 600_000, job: 4 * 3_600_000 };

/** How long a confirmation run waits in real time for the timers of the service. */
export const REAL_WAIT_MS = { afterFault: 2_500, afterRace: 400 };

export function isWrong({ level }: TrialReview): boolean {
  return level === "failure" || level === "question";
}

/** Whether the trial injects a fault or reorders requests, either of which can make a request fail. */
export function isDisturbed({ trial }: Play): boolean {
  return ["fault", "order", "early"].includes(trial.plan.kind);
}

/** Whether the client goes on as after a fault. An error during a pause counts if no attempt has succeeded. */
export function recoversFromFault({ trial, end, open }: Play): boolean {
  return trial.plan.kind === "fault" || (end.hasLateFault === true && open.length > 0);
}

/** For how long a client retries. */
export function patienceMsOf({ setting, trial }: Play): number {
  return trial.plan.patienceMs ?? setting.service.target.file.patienceMs ?? AGES_MS.claim;
}

/** How long the service may take to resume interrupted work, according to the target file. */
export function comesBackMsOf({ setting }: Play): number {
  return setting.service.target.file.work?.comesBackMs ?? 0;
}
