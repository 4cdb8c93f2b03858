/**
 * Repairs for background jobs that run after the response. A single request starts the job, so its idempotency key does
 * not matter.
 */

import { callsOf, usualSiteOf } from "../../../../model/run/calls-of.ts";
import { endpointOf, name } from "../../../../model/run/responses.ts";
import { isPattern } from "../../../../model/run/writes.ts";
import { faultWords } from "../../../../report/failures/fault-words.ts";
import { isBefore } from "../attempts.ts";
import type { Incident } from "../incident.ts";
import { isOfJob } from "../ingredients.ts";
import type { Evidence, Repair } from "../repair.ts";
import { quoted, repeatedWriteOf } from "../statements.ts";
import { talliesOf } from "../tallies.ts";
import { ownGuardOf, wrongSitesOf } from "./stores.ts";

const REDELIVERY = "A queue delivers a job again if its worker fails or stalls before the acknowledgement.";

export const readUnsentEvents: Repair = {
  id: "read-unsent-events",
  title: "let the worker find its work by a mark, and not by a cursor",
  code: "select … from events where sent_at is null for update skip locked",
  text: "An id or a time is given out before the commit. So a later row can become visible first, and a cursor then skips the earlier row for good. Mark or delete each row when its work is done.",
  recipe: { with: ["fault", "other-key"] },
  evidence(incident) {
    const { history, first } = incident;
    const found = afterOwnFault("lost", ["slow-commit"])(incident);
    const ofWorkers = history.trace?.steps.filter(({ worker }) => worker !== undefined) ?? [];
    if (found === null || ofWorkers.some(({ names }) => names.includes(first.attempt.id))) return null;
    const overtaking = ofWorkers.find(({ names, at }) => names.length > 0 && at < first.completedAt);
    if (overtaking === undefined) return null;
    const fact = `${overtaking.worker} did the work of a later request meanwhile, and never that of ${first.attempt.id}.`;
    return { ...found, facts: [...found.facts, fact] };
  },
};

export const enqueueWithCommit: Repair = {
  id: "enqueue-with-commit",
  title: "let a job start only after its request has committed",
  code: "begin; insert the order; insert the job or an outbox row; commit",
  text: "A worker can take a job that is enqueued outside the transaction before its rows exist, and then finds nothing to do.",
  recipe: { with: ["fault"] },
  evidence: afterOwnFault("lost", ["slow-commit"]),
};

export const finishJobLast: Repair = {
  id: "finish-job-last",
  title: "keep a job until its work is done, and run it again after a failure",
  code: "take the job with a lease; do the work; then acknowledge it or mark it as done",
  text: "A job does not survive a failure of its worker if it lives only in memory, is acknowledged or marked as done before its work, has a handler that swallows the error, or has no retries.",
  recipe: { with: ["fault"] },
  evidence(incident) {
    const found =
      afterOwnFault("lost", ["kill-worker", "worker-error", "processor"])(incident) ?? refusedInJob(incident, "lost");
    const { comesBackMs } = incident.history.run;
    if (found === null || !comesBackMs) return found;
    const waited = `The run waited for work.comesBackMs: ${comesBackMs}. If your queue needs longer to hand out a job again, the work is only late: raise that time, or shorten the lease.`;
    return { ...found, facts: [...found.facts, waited] };
  },
};

export const makeJobRepeatable: Repair = {
  id: "make-job-repeatable",
  title: "let a job that runs again skip the steps that are done",
  code: "begin; insert into done_steps (job, step) values ($1, $2) on conflict do nothing; if inserted, write the effect; commit",
  text: `${REDELIVERY} Commit a unique record of each step with its effect.`,
  evidence(incident) {
    const found = ranTwice(incident);
    const site = wrongSitesOf(incident).find(isPattern);
    return found && site ? { ...found, text: `${REDELIVERY} ${ownGuardOf(incident, site)}` } : found;
  },
};

export const claimJobOnce: Repair = {
  id: "claim-job-once",
  title: "let only one worker take a job",
  code: "select … from jobs where state = 'queued' for update skip locked",
  text: "Two workers can read the same job before either has marked it. Read and mark a job in one step: in one conditional update, or in the transaction that holds its lock.",
  explains: [makeJobRepeatable],
  evidence: (incident) => afterOwnFault("twice", ["slow-worker"])(incident) ?? byTwoWorkers(incident),
};

/** Whether the operation calls a dependency after its response. */
export function hasLateCall({ history, last }: Incident): boolean {
  return callsOf(history, last.attempt.reference).some((call) => usualSiteOf(history, call)?.isAwaited === false);
}

function ranTwice(incident: Incident): Evidence | null {
  const { violation, attempts, successes, first, recipe, controls } = incident;
  // If jobs repeat even without faults, two workers may share a job. Only a trace can tell.
  if (recipe === null && controls.repeatsJobsWithoutFault()) return null;
  const found =
    afterOwnFault("twice", ["kill-worker", "worker-error", "pause-worker"])(incident) ??
    refusedInJob(incident, "twice");
  if (found !== null || violation.harm !== "twice" || attempts.length > 1 || successes.length === 0) return found;
  return isOfJob(incident) ? { facts: [`${name(first)} had no retry, so its job ran twice.`], attempts } : null;
}

/** Whether the missing write belongs to the request itself, which commits after its response, and not to a job. */
function isLostByLateCommit({ history, first, violation }: Incident): boolean {
  return violation.harm === "lost" && endpointOf(history, first).isCommitLate === true;
}

/** Detects a refused write that hit the job, although the fault was meant for a request. */
function refusedInJob(incident: Incident, harm: "lost" | "twice"): Evidence | null {
  const { history, violation, successes, first } = incident;
  if (violation.harm !== harm || successes[0] !== first || !isOfJob(incident) || isLostByLateCommit(incident))
    return null;
  const tallies = talliesOf(history, first);
  // If the request's own writes were duplicated, it may have enqueued the job twice, so the job is not to blame.
  if (tallies.some(({ isLate, least }) => !isLate && least > 1)) return null;
  const isWrittenByJob = (table: string): boolean => tallies.some(({ site, isLate }) => site === table && isLate);
  const fault = history.faults.find(
    (one) =>
      one.fault === "write-refused" && one.until > first.invokedAt && one.struck?.split(" ").some(isWrittenByJob),
  );
  if (fault === undefined) return null;
  const fact = `${name(first)} succeeded, and then a job met ${faultWords(fault)}.`;
  return { facts: [fact], attempts: [first] };
}

function byTwoWorkers(incident: Incident): Evidence | null {
  const { history, violation, attempts, first } = incident;
  const write = repeatedWriteOf(incident);
  if (violation.harm !== "twice" || attempts.length > 1 || history.faults.length > 0 || !isOfJob(incident)) return null;
  const steps = history.trace?.steps.filter((step) => step.type === "statement" && step.text === write) ?? [];
  const processes = new Set(steps.map(({ worker, replica }) => worker ?? `replica ${replica}`));
  if (write === undefined || processes.size < 2) return null;
  return { facts: [`${[...processes].join(" and ")} each ran ${quoted(write)}.`], attempts: [first] };
}

function afterOwnFault(harm: "lost" | "twice", faults: readonly string[]): Repair["evidence"] {
  return (incident) => {
    const { history, violation, attempts, successes, first } = incident;
    // True if the first request succeeded before any other began, so that later requests only got a replay.
    const isAlone = successes[0] === first && attempts.every((one) => one === first || isBefore(first, one));
    if (violation.harm !== harm || !isAlone || (harm === "twice" && attempts.length > 1)) return null;
    if (isLostByLateCommit(incident)) return null;
    const fault = history.faults.find((one) => one.operation === first.attempt.operation && faults.includes(one.fault));
    if (fault === undefined) return null;
    if (fault.fault === "processor" && !hasLateCall(incident) && !hasFailedLateRead(incident)) return null;
    return { facts: [`${name(first)} succeeded, and its work met ${faultWords(fault)}.`], attempts: [first] };
  };
}

/**
 * Whether a fault hit a job's read call. The call may precede the response, so later writes also count as proof of a
 * job.
 */
function hasFailedLateRead({ history, first }: Incident): boolean {
  const hasLateWrite = talliesOf(history, first).some(({ isLate }) => isLate);
  return callsOf(history, first.attempt.reference).some(
    ({ result, cut, at }) => result === "read" && cut !== undefined && (hasLateWrite || at > first.completedAt),
  );
}
