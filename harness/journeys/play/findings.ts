/**
 * Remembers the results of one route's trials, so that the same failure is not confirmed twice.
 * Each trial still runs once, unless it would hang, because it may reveal another defect.
 */
import type { TrialReview } from "../../model/run/route-facts.ts";
import type { SituationId } from "../../model/run/scorecard.ts";
import { isSameTrial, trialIdOf } from "../../model/run/trial-id.ts";
import { AFTER_ALL_WORK, type TrialFamily, type TrialIdentity } from "../../model/run/trial-identity.ts";
import type { TrialPlan } from "../../model/run/trial-plan.ts";
import { membersIn } from "../../model/run/trial-steps.ts";
import { placeOfWrong } from "../../model/run/wrong-place.ts";

/** The most failures to confirm per family of trials. One bug can produce many different wrong states. */
const FAILURES_MAX = 3;
/** The families of trials that never send the same request twice. */
const WITHOUT_REPEAT: readonly TrialFamily[] = ["job-race", "route-race", "pair-race", "limit", "order"];

export interface NamedPlan {
  readonly plan: TrialPlan;
  readonly identity: TrialIdentity;
}

/** What a trial left wrong, such as `orders: extra`. */
type Harm = Pick<TrialReview, "wrong" | "columns">;

interface FailedPlan extends NamedPlan, Harm {
  readonly situation: SituationId;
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
  /** Whether a repeat has failed only because it went to another replica, as it does if the keys are in memory. */
  #hasKeysPerReplica = false;

  get failureCount(): number {
    return this.#failures.length;
  }

  /** Keeps a trial on one replica if a second one would fail it in any case, and so hide each further defect. */
  fitted(plan: TrialPlan): TrialPlan {
    return this.#hasKeysPerReplica && !plan.crossesReplicas ? { ...plan, staysOnReplica: true } : plan;
  }

  /** Whether an earlier trial of the same family had the same result in the same circumstance. */
  has(trial: NamedPlan, { level, sites, circumstance }: TrialReview): boolean {
    const alike = this.#reviewsLike(trial).filter((one) => one.level === level && one.circumstance === circumstance);
    return sites.length > 0 && alike.some((one) => sites.every((site) => one.sites.includes(site)));
  }

  /** Whether a simpler trial, which this one includes, has already failed and explains everything that is wrong here. */
  followsFromFailure(trial: NamedPlan, review: TrialReview): boolean {
    const simpler = this.#failures.filter((one) => contains(trial, one));
    return review.wrong.length > 0 && isAmong(review, simpler);
  }

  add(trial: NamedPlan, review: TrialReview): void {
    this.#seen.push({ family: familyOf(trial), review });
    if (trial.identity.family === "repeat" && review.needsTwoReplicas) this.#hasKeysPerReplica = true;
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
    this.#hasKeysPerReplica &&= this.hasFailed("repeat");
    return true;
  }

  hasFailedLike(trial: NamedPlan): boolean {
    return this.#failuresLike(trial).length > 0;
  }

  /** Whether this same trial has already failed with all of this harm. */
  hasFailedAs(trial: NamedPlan, harm: Harm): boolean {
    // All these failures belong to one request, so the id needs no request name.
    const idOf = ({ identity, plan }: NamedPlan) => trialIdOf("", identity, plan.story);
    const same = this.#failures.filter((one) => isSameTrial(idOf(one), idOf(trial)));
    return isAmong(harm, same);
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

  /** Whether a plain repeat has failed, and has left each of these places wrong. */
  hasRepeatFailedAt(places: readonly string[]): boolean {
    const repeats = this.#failures.filter(({ identity }) => identity.family === "repeat");
    return repeats.some(({ wrong }) => places.every((place) => wrong.map(placeOfWrong).includes(place)));
  }

  /**
   * Whether enough similar failures are confirmed.
   * One is enough inside a job, where confirming is slow. A rerun of the same trial does not count.
   * The faults that leave half of the work come first, and must not crowd out the one that leaves all of it.
   */
  hasEnoughLike(trial: NamedPlan, { circumstance }: TrialReview): boolean {
    const others = this.#failuresLike(trial).filter(({ plan }) => plan.words !== trial.plan.words);
    if (others.some(({ plan }) => isInJob(plan) && isInJob(trial.plan))) return true;
    const isFirstAfterWork =
      circumstance === AFTER_ALL_WORK && this.#reviewsLike(trial).every((one) => one.circumstance !== circumstance);
    return others.length >= FAILURES_MAX && !isFirstAfterWork;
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

  #reviewsLike(trial: NamedPlan): readonly TrialReview[] {
    const family = familyOf(trial);
    return this.#seen.flatMap((one) => (one.family === family ? one.review : []));
  }
}

function isAmong(harm: Harm, others: readonly Harm[]): boolean {
  const labelsOf = ({ wrong, columns = [] }: Harm): readonly string[] => [...wrong, ...columns];
  const known = others.flatMap(labelsOf);
  return labelsOf(harm).every((label) => known.includes(label));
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
  const avoidsPart = plan.staysOnReplica && !part.plan.staysOnReplica && !needsStoredKey(plan);
  if (part.identity.family === "repeat") return !WITHOUT_REPEAT.includes(family) && !avoidsPart;
  const isOfJob = plan.steps.flatMap(membersIn).length === 1;
  if (part.identity.family === "job-race") return family === "lease" && isOfJob;
  const isDisconnect = plan.steps.some((step) => step.do === "fail" && step.fault.form === "disconnect");
  return (
    part.identity.family === "duplicate-race" &&
    (hasDuplicate === true || isDisconnect || (family === "lease" && !isOfJob))
  );
}

/** Whether even one process passes only with a key in its database: a kill loses its memory, or it misses a commit. */
function needsStoredKey(plan: TrialPlan): boolean {
  const missesCommit = plan.steps.some(
    (step) => step.do === "fail" && step.fault.id === "reply-lost" && step.fault.at.kind === "commit",
  );
  return hasKill(plan) || missesCommit;
}
