/** Repairs for the work after a response. One request had no retry, so its key plays no part. */
import { name } from "../../../judge/evidence/responses.ts";
import { faultWords } from "../faults.ts";
import type { Repair } from "../repair.ts";

export const enqueueWithCommit: Repair = {
  id: "enqueue-with-commit",
  title: "let a job start only after its request has committed",
  code: "begin; insert the order; insert the job or an outbox row; commit",
  text: "A worker can take a job that is enqueued outside the transaction before its rows exist, and then finds nothing to do.",
  requires: "the commit of a single request was slow, the request succeeded, and its later work is missing",
  recipe: { with: ["fault"] },
  evidence: afterOwnFault("lost", ["slow-commit"]),
};

export const finishJobLast: Repair = {
  id: "finish-job-last",
  title: "keep a job until its work is done, and run it again after a failure",
  code: "take the job with a lease; do the work; then acknowledge it or mark it as done",
  text: "A job that is acknowledged or marked as done before its work, or that has no retries, does not survive a failure of its worker.",
  requires: "a single request succeeded, its worker failed or was killed, and its work did not come back",
  recipe: { with: ["fault"] },
  evidence: afterOwnFault("lost", ["kill-worker", "worker-error"]),
};

export const makeJobRepeatable: Repair = {
  id: "make-job-repeatable",
  title: "let a job that runs again skip the steps that are done",
  code: "begin; insert into done_steps (job, step) values ($1, $2) on conflict do nothing; if inserted, write the effect; commit",
  text: "A queue delivers a job again if its worker fails or stalls before the acknowledgement. Commit a unique record of each step with its effect.",
  requires: "a single request succeeded, its worker failed, stalled, or was killed, and its work happened twice",
  recipe: { with: ["fault"] },
  evidence: afterOwnFault("twice", ["kill-worker", "worker-error", "pause-worker"]),
};

export const claimJobOnce: Repair = {
  id: "claim-job-once",
  title: "let only one worker take a job",
  code: "select … from jobs where state = 'queued' for update skip locked",
  text: "Two workers can read the same job before either has marked it. Lock the row, or take it with a conditional update.",
  requires: "a single request succeeded, one worker was slow to claim its job, and its work happened twice",
  recipe: { with: ["fault"] },
  evidence: afterOwnFault("twice", ["slow-worker"]),
};

function afterOwnFault(harm: "lost" | "twice", faults: readonly string[]): Repair["evidence"] {
  return ({ history, violation, attempts, successes, first }) => {
    if (violation.harm !== harm || attempts.length !== 1 || successes.length !== 1) return null;
    const fault = history.faults.find((one) => one.operation === first.attempt.operation && faults.includes(one.fault));
    if (fault === undefined) return null;
    const facts = [`${name(first)} succeeded and had no retry.`, `Its fault was ${faultWords(fault)}.`];
    return { facts: [...facts, `${violation.message}.`], attempts };
  };
}
