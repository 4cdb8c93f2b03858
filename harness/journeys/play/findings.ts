/**
 * What the trials of one route have shown so far, on any recording. A failure saves the second plays of the trials that
 * show the same. It saves no first play, unless that is slow: each of them may show another defect.
 */
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { TrialFamily, TrialIdentity } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { membersIn } from "../../plan/trials/trial-steps.ts";

/** One cause leaves many different states. So many are confirmed for each family of trials. */
const FAILURES_MAX = 3;
/** Their requests differ, and each is sent once. */
const WITHOUT_REPEAT: readonly TrialFamily[] = ["job-race", "route-race", "pair-race", "limit", "order"];

export interface NamedPlan {
  readonly plan: TrialPlan;
  readonly identity: TrialIdentity;
}

interface FailedPlan extends NamedPlan {
  /** As in its review. */
  readonly wrong: readonly string[];
  /** A client has waited until it gave up. */
  readonly isSlow: boolean;
  stillFails(): boolean;
}

export class Findings {
  /** The numbers of effects after which an error has ended the request as a kill would. */
  readonly stops = new Set<number>();
  readonly #seen: { readonly family: string; readonly review: TrialReview }[] = [];
  #failures: FailedPlan[] = [];

  get failureCount(): number {
    return this.#failures.length;
  }

  /** An earlier trial of its family has ended like this. */
  has(trial: NamedPlan, { level, sites }: TrialReview): boolean {
    const family = familyOf(trial);
    const alike = this.#seen.filter((one) => one.family === family && one.review.level === level);
    return sites.length > 0 && alike.some(({ review }) => sites.every((site) => review.sites.includes(site)));
  }

  /** It contains a trial that has failed, and nothing else is wrong. */
  followsFromFailure(trial: NamedPlan, { wrong }: TrialReview): boolean {
    const explained = this.#failures.filter((one) => contains(trial, one)).flatMap((one) => one.wrong);
    return wrong.length > 0 && wrong.every((one) => explained.includes(one));
  }

  add(trial: NamedPlan, review: TrialReview): void {
    this.#seen.push({ family: familyOf(trial), review });
  }

  addFailure(failure: FailedPlan): void {
    this.#failures.push(failure);
  }

  /** Later plays may show that a failure was noise. True: there was one, so the trials that it has saved are due. */
  dropExplained(): boolean {
    const { length } = this.#failures;
    this.#failures = this.#failures.filter((one) => one.stillFails());
    if (this.#failures.length === length) return false;
    this.#seen.length = 0;
    return true;
  }

  hasFailedLike(trial: NamedPlan): boolean {
    return this.#failuresLike(trial).length > 0;
  }

  hasFailedAt(wrong: string): boolean {
    return this.#failures.some((one) => one.wrong.includes(wrong));
  }

  hasFailed(family: TrialFamily): boolean {
    return this.#failures.some(({ identity }) => identity.family === family);
  }

  /** One failure is enough where each second play waits for polls. A recipe plays that trial again. */
  hasEnoughLike(trial: NamedPlan): boolean {
    const others = this.#failuresLike(trial).filter(({ plan }) => plan.words !== trial.plan.words);
    return others.length >= FAILURES_MAX || others.some(({ plan }) => isInJob(plan) && isInJob(trial.plan));
  }

  /** Even its first play would probably wait for a timeout. */
  wouldHang(trial: NamedPlan): boolean {
    const isAlike = (one: NamedPlan): boolean =>
      familyOf(one) === familyOf(trial) && faultIn(one.plan) === faultIn(trial.plan);
    const slowOthers = this.#failures.filter((one) => one.isSlow && one.plan.words !== trial.plan.words);
    return slowOthers.some((one) => isAlike(one) || contains(trial, one));
  }

  #failuresLike(trial: NamedPlan) {
    return this.#failures.filter((one) => familyOf(one) === familyOf(trial));
  }
}

export function isInJob({ steps }: TrialPlan): boolean {
  return steps.some((step) => (step.do === "fail" ? step.fault.at.isLate : step.do === "overtake" && step.at.isLate));
}

export function hasKill({ steps }: TrialPlan): boolean {
  return steps.some((step) => step.do === "fail" && (step.fault.id === "kill" || step.fault.thenKills));
}

/** The races with each other request count apart. */
function familyOf({ plan: { kind, steps }, identity }: NamedPlan): string {
  const members = kind === "variation" ? [] : [...new Set(steps.flatMap(membersIn))].sort();
  return JSON.stringify([identity.family, kind === "repeat", members]);
}

function faultIn({ steps: [step] }: TrialPlan): string | undefined {
  return step?.do === "fail" ? (step.fault.form ?? step.fault.id) : undefined;
}

/** A retry is a repeat too. An expired lease, a disconnect, or a fault beside a duplicate, is a race with that duplicate too. */
function contains({ plan, identity: { family, hasDuplicate } }: NamedPlan, part: NamedPlan): boolean {
  if (part.identity.family === "repeat") return !WITHOUT_REPEAT.includes(family);
  const isOfJob = plan.steps.flatMap(membersIn).length === 1;
  if (part.identity.family === "job-race") return family === "lease" && isOfJob;
  const isDisconnect = plan.steps.some((step) => step.do === "fail" && step.fault.form === "disconnect");
  return (
    part.identity.family === "duplicate-race" &&
    (hasDuplicate === true || isDisconnect || (family === "lease" && !isOfJob))
  );
}
