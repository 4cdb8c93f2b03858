/** What the trials of one route have shown so far, on any recording. It saves the trials that would show the same. */
import type { TrialReview } from "../../../model/run/restored.ts";
import { isRaceForLimit, type TrialPlan } from "../../../model/run/trial-plan.ts";
import { membersIn } from "../../../plan/trials/trial-steps.ts";

/** One cause leaves many different states. So many are confirmed for each kind of trial. */
const FAILURES_MAX = 3;
/** A busy machine makes fewer trials miss their job. */
const MISSED_JOBS_MIN = 4;

interface FailedPlan {
  readonly plan: TrialPlan;
  /** A client has waited until it gave up. */
  readonly isSlow: boolean;
  stillFails(): boolean;
}

export class Findings {
  /** The numbers of effects after which an error has ended the request as a kill would. */
  readonly stops = new Set<number>();
  readonly #known: { readonly family: string; readonly review: TrialReview }[] = [];
  readonly #inJob = { reached: 0, missed: 0 };
  #failures: FailedPlan[] = [];

  get failureCount(): number {
    return this.#failures.length;
  }

  /** The repeat came right after the request, on the checkpoint before it. */
  get hasFailedPlainRepeat(): boolean {
    return this.#failures.some(({ plan }) => plan.kind === "repeat" && plan.story === undefined);
  }

  /** Most holds and faults did not reach the job, so it is not tested. */
  get hasMissedJob(): boolean {
    const { reached, missed } = this.#inJob;
    return missed >= MISSED_JOBS_MIN && missed > reached;
  }

  noteTry(plan: TrialPlan, isReached: boolean): void {
    if (isInJob(plan)) this.#inJob[isReached ? "reached" : "missed"] += 1;
  }

  /** An earlier trial of its family has ended like this. */
  has(plan: TrialPlan, { level, sites }: TrialReview): boolean {
    const family = familyOf(plan);
    const alike = this.#known.filter((one) => one.family === family && one.review.level === level);
    return sites.length > 0 && alike.some(({ review }) => sites.every((site) => review.sites.includes(site)));
  }

  add(plan: TrialPlan, review: TrialReview): void {
    this.#known.push({ family: familyOf(plan), review });
  }

  addFailure(failure: FailedPlan): void {
    this.#failures.push(failure);
  }

  /** Later plays may show that a failure was noise. True: there was one, so the trials that it has saved are due. */
  dropExplained(): boolean {
    const { length } = this.#failures;
    this.#failures = this.#failures.filter((one) => one.stillFails());
    if (this.#failures.length === length) return false;
    this.#known.length = 0;
    return true;
  }

  hasFailedLike(plan: TrialPlan): boolean {
    return this.#failuresLike(plan).length > 0;
  }

  hasFailedWith(members: readonly string[]): boolean {
    return this.#failures.some(({ plan }) => plan.steps.flatMap(membersIn).some((one) => members.includes(one)));
  }

  /** In trials that this request has with itself. */
  hasFailed(member: string, kinds: readonly TrialPlan["kind"][]): boolean {
    return kinds.some((kind) => this.#failures.some(({ plan }) => familyOf(plan) === JSON.stringify([kind, [member]])));
  }

  /** One failure is enough where each trial waits for polls or for a timeout. A recipe plays that trial again. */
  hasEnoughLike(plan: TrialPlan): boolean {
    const others = this.#failuresLike(plan).filter((one) => one.plan.words !== plan.words);
    return others.length >= FAILURES_MAX || others.some((one) => one.isSlow || (isInJob(one.plan) && isInJob(plan)));
  }

  #failuresLike(plan: TrialPlan) {
    return this.#failures.filter((one) => familyOf(one.plan) === familyOf(plan));
  }
}

export function isInJob({ steps }: TrialPlan): boolean {
  return steps.some((step) => (step.do === "fail" ? step.fault.at.isLate : step.do === "overtake" && step.at.isLate));
}

export function hasKill({ steps }: TrialPlan): boolean {
  return steps.some((step) => step.do === "fail" && (step.fault.id === "kill" || step.fault.thenKills));
}

/** Trials of one family tend to fail for one cause. */
function familyOf(plan: TrialPlan): string {
  const { kind, steps } = plan;
  const members = kind === "variation" ? [] : [...new Set(steps.flatMap(membersIn))].sort();
  return JSON.stringify([
    kind === "at-once" ? "interleaving" : kind,
    members,
    ...(isRaceForLimit(plan) ? ["limit"] : []),
  ]);
}
