/** Plans the trials of the scorecard's column `lease`, from the statements of a request's baseline run. */

import { type CandidateRule, impossible } from "../../../../model/run/candidates.ts";
import { AFTER_LEASE_MS, type LeaseFacts, leasePoints, leaseTrials } from "../../../plans/lease-plans.ts";
import type { PlannedTrial } from "../../../plans/planned-trial.ts";
import type { Handler } from "../../../plans/route-plans.ts";
import { AGES_MS } from "../../../play/ending/ending.ts";
import { isObserved, UNOBSERVED } from "../common-gaps.ts";
import { withoutTriedJobs } from "../try-plans.ts";

const NO_CLAIM = impossible("no-claim", "it commits no claim before its work");

const [ANY, OF_REQUEST, OF_JOB] = [
  "an expired lease",
  "an expired lease of the request",
  "an expired lease of the job",
];
const NO_PAUSE = "no lease expired while its owner was held, because pauseMs is 0";
const IN_QUEUE = "no lease of a job expired while its worker was held, because a queue in Redis keeps those leases";

interface Facts extends Omit<LeaseFacts, "isLate"> {
  /**
   * The longest pause after which the service still knows the idempotency key.
   * Undefined if the service forgets the key even within `shortestMs`.
   */
  readonly safeMs: number | undefined;
  readonly shortestMs: number;
  readonly hasQueue: boolean;
  readonly triesJob: boolean;
  readonly hasUnseenWrites?: boolean;
}

interface LeaseCandidates {
  readonly plans: readonly PlannedTrial[];
  /** The trials that are not played. Each has the rule that makes it unnecessary, or the reason why it is untested. */
  readonly unplanned: readonly { readonly id: string; readonly why: CandidateRule | string }[];
}

export function leaseCandidates(handler: Handler, facts: Facts): LeaseCandidates {
  const { pauseMs, safeMs, shortestMs, hasQueue } = facts;
  if (pauseMs === 0) return { plans: [], unplanned: [{ id: ANY, why: NO_PAUSE }] };
  const ofRequest = leaseTrials(handler, { ...facts, isLate: false, pauseMs: safeMs ?? pauseMs });
  const ofJob = leaseTrials(handler, { ...facts, isLate: true });
  if (ofRequest.length + ofJob.length === 0)
    return {
      plans: [],
      unplanned: [{ id: ANY, why: isObserved(handler) && !facts.hasUnseenWrites ? NO_CLAIM : UNOBSERVED }],
    };
  return {
    plans: [...(safeMs === undefined ? [] : ofRequest), ...(hasQueue ? [] : withoutTriedJobs(ofJob, facts))],
    unplanned: [
      ...(ofRequest.length > 0 && safeMs === undefined ? [{ id: OF_REQUEST, why: forgottenSoon(shortestMs) }] : []),
      ...(ofJob.length > 0 && hasQueue ? [{ id: OF_JOB, why: IN_QUEUE }] : []),
    ],
  };
}

export function countLeaseTrials(handler: Handler): number {
  return 2 * leasePoints(handler, false).length + leasePoints(handler, true).length;
}

/**
 * Lists how long a request may be paused to let its lease expire, longest first. It omits pauses longer than `keptMs`,
 * after which the service forgets an idempotency key, except for the pause that outlasts the declared `leaseMs`.
 */
export function pausesOf(pauseMs: number, leaseMs: number | undefined, keptMs = Infinity): readonly number[] {
  const promised = leaseMs === undefined ? [] : [leaseMs + AFTER_LEASE_MS];
  return [pauseMs, AGES_MS.lease, ...promised]
    .filter((ms) => ms > 0 && ms <= pauseMs && (ms <= keptMs || promised.includes(ms)))
    .sort((one, other) => other - one);
}

function forgottenSoon(pauseMs: number): string {
  return `no lease expired while its owner was held, because even a finished request is no longer replayed after ${pauseMs / 1000} s`;
}
