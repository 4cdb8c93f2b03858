/**
 * Decides whether a missing background write or call is lost. After a fault, a job may be retried after a lease or a
 * delay of any length, so only the target file can set the deadline.
 */
import { natureOf, STORE_LOSSES } from "../../../../model/run/fault-nature.ts";
import type { FaultWindow, History, Recorded } from "../../../../model/run/history.ts";
import { hasResponse, isServerError } from "../../../../model/run/responses.ts";
import { isUnderLoad } from "../../../../model/run/shed-load.ts";
import { isWorkFault } from "../../../../model/run/work.ts";

/**
 * Why missing work is not reported as lost:
 * - `no-limit`: no deadline for the job's retry is known.
 * - `store-lost`: the job queue may have lost data.
 * - `met-again`: another operation's fault may also have hit the job, and libraries give up after a few tries.
 */
export type WorkDoubt = "no-limit" | "store-lost" | "met-again";

export interface MissingWork {
  /** All attempts of the operation. */
  readonly attempts: readonly Recorded[];
  /** A later operation's work has finished, so this job is not waiting in the queue. */
  readonly isOvertaken: boolean;
}

/** These faults only delay a step, so no job fails or loses its worker. */
const DELAYS = ["slow-commit", "slow-worker"];

/** Returns null if the work is certainly lost. */
export function doubtAbout(history: History, { attempts, isOvertaken }: MissingWork): WorkDoubt | null {
  const { faults, scenario, run } = history;
  const from = Math.min(...attempts.map(({ invokedAt }) => invokedAt));
  const isOwn = ownTest(attempts);
  const all = faultsNear(history, attempts);
  const met = all.filter(({ until }) => until >= from);
  const isInWork = faults.some(({ fault }) => isWorkFault(fault));
  const isTouched = isInWork
    ? met.some(isOwn) || (met.length < all.length && !isOvertaken)
    : all.length > 0 || attempts.some((one) => !hasResponse(one) || isServerError(one));
  // In a repeat of the scenario, other faults cannot hit this job: the repeat runs alone and waits for each job before
  // the next fault.
  const isRepeat = from >= (scenario.repeats?.[0]?.at ?? Infinity);
  const mayBeGone = mayHaveLostJob(history, attempts);
  // Checks for a failed call of this job, so that a data loss injected in a later scenario does not excuse its
  // consequences.
  const hadFailedCall = met.some((one) => one.fault === "processor" && isOwn(one)) && !faults.some(isStoreLoss);
  if (mayBeGone && (!hadFailedCall || isRepeat || isUnderLoad(scenario))) return "store-lost";
  if (isUnderLoad(scenario) && all.length > 0) return isLostUnderLoad(history, attempts, met) ? null : "no-limit";
  if (isTouched && (run.comesBackMs === undefined || isUnderLoad(scenario))) return "no-limit";
  return (isInWork || mayBeGone) && !isRepeat && !met.every(isOwn) ? "met-again" : null;
}

/** Whether an injected fault removed data from the job queue's store after the operation began. */
export function mayHaveLostJob(history: History, attempts: readonly Recorded[]): boolean {
  if (history.faults.some(({ fault }) => isWorkFault(fault))) return false;
  const from = Math.min(...attempts.map(({ invokedAt }) => invokedAt));
  return faultsNear(history, attempts).some((one) => one.until >= from && isStoreLoss(one));
}

function isStoreLoss({ fault }: FaultWindow): boolean {
  return STORE_LOSSES.includes(fault);
}

/**
 * In a load test, many faults may hit one job, which may then correctly give up. So work counts as lost only if the
 * job's other writes show that it finished, or if its retry was due before a second fault.
 */
function isLostUnderLoad(
  { run, footprints }: History,
  [first]: readonly Recorded[],
  met: readonly FaultWindow[],
): boolean {
  const [fault, next] = met;
  if (run.comesBackMs === undefined || first === undefined) return false;
  if (footprints?.finished?.has(first.attempt.reference)) return true;
  return (
    fault !== undefined && isWorkFault(fault.fault) && (next?.from ?? Infinity) > fault.until + run.comesBackMs * 1000
  );
}

/** The faults in this environment that may have failed the job, or a job ahead of it in the queue. */
export function faultsNear({ faults, otherFaults }: History, attempts: readonly Recorded[]): readonly FaultWindow[] {
  const isOwn = ownTest(attempts);
  const from = Math.min(...attempts.map(({ invokedAt }) => invokedAt));
  return [...faults, ...otherFaults].filter((one) => {
    const { fault, link, operation, until } = one;
    if (DELAYS.includes(fault) || link === "client") return false;
    // A failed call can fail the other jobs of its batch.
    if (fault === "processor") return isOwn(one) || (faults.includes(one) && until >= from);
    return isOwn(one) || fault === "worker-error" || natureOf(fault)?.reach !== "operation" || operation === null;
  });
}

function ownTest(attempts: readonly Recorded[]): (fault: FaultWindow) => boolean {
  const operations = new Set(attempts.map(({ attempt }) => attempt.operation));
  return ({ operation }) => operation !== null && operations.has(operation);
}
