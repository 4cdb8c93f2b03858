/** What the steps that end a play need from its route. */
import type { TrialReview } from "../../../model/run/route-facts.ts";
import type { Play } from "../play.ts";

export interface Ending {
  readonly play: Play;
  review(): TrialReview;
  /** An earlier trial has ended like this after all waits. */
  isKnown(review: TrialReview): boolean;
  /** A scheduler sends this member again after a fault, even if it has a success. */
  readonly scheduled: string | undefined;
  /** Sends the final repeat, if one is due. True: it has changed something. */
  repeat(): Promise<boolean>;
}

/** A usual lease runs out first. A claim may last for ten minutes, and a job may wait for hours. */
export const AGES_MS = { lease: 65_000, claim: 600_000, job: 4 * 3_600_000 };

export function isWrong({ level }: TrialReview): boolean {
  return level === "failure" || level === "question";
}

/** A fault or the order of its requests may have made one of them fail. */
export function isDisturbed({ trial }: Play): boolean {
  return ["fault", "order", "early"].includes(trial.plan.kind);
}

/** For how long a client retries. */
export function patienceMsOf({ setting, trial }: Play): number {
  return trial.plan.patienceMs ?? setting.tools.stage.target.file.patienceMs ?? AGES_MS.claim;
}

/** How long interrupted work may need to come back. */
export function comesBackMsOf({ setting }: Play): number {
  return setting.tools.stage.target.file.work?.comesBackMs ?? 0;
}
