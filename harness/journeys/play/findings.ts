/**
 * Remembers the results of one route's trials, so that the same failure is not confirmed twice.
 * Each trial still runs once, unless it would hang, because it may reveal another defect.
 */
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { SituationId } from "../../model/run/scorecard.ts";
import { isSameTrial, trialIdOf } from "../../model/run/trial-id.ts";
import type { TrialFamily, TrialIdentity } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { membersIn } from "../../model/run/trial-steps.ts";

/** The most failures to confirm per family of trials. One bug can produce many different wrong states. */
const FAILURES_MAX = 3;
/** The families of trials that never send the same request twice. */
const WITHOUT_REPEAT: readonly TrialFamily[] = ["job-race", "route-race", "pair-race", "limit", "order"];

export interface NamedPlan {
  readonly plan: TrialPlan;
  readonly identity: TrialIdentity;
}

interface FailedPlan extends NamedPlan {
  readonly situation: SituationId;
  /** What the trial left wrong, such as `orders: extra`. */
  readonly wrong: readonly string[];
  /** Whether a request of the trial timed out. */
  readonly isSlow: boolean;
  stillFails(): boolean;
}

export class Findings {
  /**
   * For each injected error that stopped the handler: how many effects it had made.
   * A kill at that point would test nothing new.
   */
  readonly stops = new Set<number>();
  /** The entries of `stops` whose trial ended in a wrong state. */
  readonly wrongStops = new Set<number>();
  readonly #seen: { readonly family: string; readonly review: TrialReview }[] = [];
  #failures: FailedPlan[] = [];

  get failureCount(): number {
    return this.#failures.length;
  }

  /** Whether an earlier trial of the same family had the same result. */
  has(trial: NamedPlan, { level, sites }: TrialReview): boolean {
    const family = familyOf(trial);
    const alike = this.#seen.filter((one) => one.family === family && one.review.level === level);
    return sites.length > 0 && alike.some(({ review }) => sites.every((site) => review.sites.includes(site)));
  }

  /** Whether a simpler trial, which this one includes, has already failed and explains everything that is wrong here. */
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

  /**
   * Drops the failures that later baselines have shown to be noise.
   * Returns true if any was dropped, so skipped trials must run.
   */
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

  /** Whether this same trial has already failed with every label in `wrong`. */
  hasFailedAs(trial: NamedPlan, wrong: readonly string[]): boolean {
    // All these failures belong to one request, so the id needs no request name.
    const idOf = ({ identity, plan }: NamedPlan) => trialIdOf("", identity, plan.story);
    const same = this.#failures.filter((one) => isSameTrial(idOf(one), idOf(trial)));
    return wrong.every((label) => same.some((one) => one.wrong.includes(label)));
  }

  hasFailedAt(wrong: string): boolean {
    return this.#failures.some((one) => one.wrong.includes(wrong));
  }

  hasFailedIn(situation: SituationId): boolean {
    return this.#failures.some((one) => one.situation === situation);
  }

  hasJobFailedIn(situation: SituationId): boolean {
    return this.#failures.some((one) => one.situation === situation && isInJob(one.plan));
  }

  /** Whether a trial has failed that sends this request. */
  hasFailedWith(member: string): boolean {
    return this.#failures.some(({ plan }) => plan.steps.flatMap(membersIn).includes(member));
  }

  hasFailed(family: TrialFamily): boolean {
    return this.#failures.some(({ identity }) => identity.family === family);
  }

  /**
   * Whether enough similar failures are confirmed.
   * One is enough inside a job, where confirming is slow. A rerun of the same trial does not count.
   */
  hasEnoughLike(trial: NamedPlan): boolean {
    const others = this.#failuresLike(trial).filter(({ plan }) => plan.words !== trial.plan.words);
    return others.length >= FAILURES_MAX || others.some(({ plan }) => isInJob(plan) && isInJob(trial.plan));
  }

  /** Whether the trial would probably time out, because a similar trial did. */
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

/** The key under which similar trials are grouped. Races with different requests get different keys. */
function familyOf({ plan: { kind, steps, bound, isOfRules }, identity }: NamedPlan): string {
  if (bound) return bound.kind;
  if (isOfRules) return "rules";
  const members = kind === "variation" ? [] : [...new Set(steps.flatMap(membersIn))].sort();
  return JSON.stringify([identity.family, kind === "repeat", members]);
}

function faultIn({ steps: [step] }: TrialPlan): string | undefined {
  return step?.do === "fail" ? (step.fault.form ?? step.fault.id) : undefined;
}

/**
 * Whether a trial includes the simpler trial `part`.
 * For example, a retry after a fault includes a plain repeat, and an expired lease includes a race of duplicates.
 */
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
