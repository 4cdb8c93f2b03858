/** Follows the jobs that a load starts, as their clients would. The polls count in no figure. */
import { setTimeout as sleep } from "node:timers/promises";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { hasEnded } from "../../model/target/job.ts";
import type { Attempt, Outcome } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { type JobStage, lookAt } from "../../runner/sending/job-link.ts";
import { addJob, type Followed, jobIn, UNNAMED_MS_MAX } from "../../runner/sending/jobs.ts";
import type { Stage } from "../../runner/stage.ts";
import type { OwnRequests } from "./own-requests.ts";
import type { Window } from "./windows.ts";

/** The pause before each poll doubles, so that a long queue of jobs causes few polls. */
const PAUSE_MS = { first: 500, most: 8_000 };

export class AcceptedJobs {
  readonly #stage: Stage;
  readonly #signal: AbortSignal;
  /** By endpoint: when one of its jobs was last seen to have ended. */
  readonly #movedAt = new Map<string, number>();
  #busyUntil = 0;

  /** `signal`: the load is to end. */
  constructor(stage: Stage, signal: AbortSignal) {
    this.#stage = stage;
    this.#signal = signal;
  }

  /** Adds the job that the response names to `jobs`, which are those of one operation. */
  note(own: OwnRequests, jobs: Followed[], attempt: Attempt, outcome: Outcome): void {
    const { pending } = own.target.file.operations[attempt.endpoint] ?? {};
    if (pending === undefined) return;
    this.#busyUntil = Math.max(this.#busyUntil, performance.now() + Math.min(pending.withinMs, UNNAMED_MS_MAX));
    addJob(jobs, jobIn(this.#stageOf(own), attempt, outcome));
  }

  /** Polls until the jobs have ended, or until no job has ended for `withinMs`. Then records them. */
  async follow(own: OwnRequests, jobs: readonly Followed[], { journal }: Window): Promise<void> {
    const { now, secrets } = this.#stage;
    for (const job of jobs) {
      await this.#poll(this.#stageOf(own), job);
      const { path, attempts, sight } = job;
      const recorded = { path: path && redacted(path, secrets), attempts, ...sight };
      journal.record({ type: "job", at: now(), scenario: LOAD_SCENARIO, job: recorded });
    }
  }

  /** A request whose response was lost, or a duplicate, may have started a job that no response named. */
  untilUnnamedEnded(): Promise<void> {
    return this.#pause(this.#busyUntil - performance.now());
  }

  async #poll(stage: JobStage, job: Followed): Promise<void> {
    const { attempt, pending, acceptedAt } = job;
    for (let round = 0, waitMs = 0; job.path !== null && !hasEnded(job.sight); round += 1) {
      await this.#pause(Math.min(PAUSE_MS.most, Math.max(waitMs, PAUSE_MS.first * 2 ** round)));
      if (this.#signal.aborted) {
        // A job that is still open would count as stuck.
        job.sight = { ...job.sight, ending: "unknown" };
        return;
      }
      const from = performance.now();
      ({ sight: job.sight, waitMs } = await lookAt(stage, job, attempt.replica + round));
      if (hasEnded(job.sight)) this.#movedAt.set(attempt.endpoint, performance.now());
      // A queue may remove its finished jobs. At the first poll, a replica may not know a new job yet.
      if (job.sight.ending === "gone" && round > 0) return;
      // The end of another job shows only at its next poll.
      const movedAt = Math.max(acceptedAt, this.#movedAt.get(attempt.endpoint) ?? 0);
      if (from >= movedAt + pending.withinMs + PAUSE_MS.most) return;
    }
  }

  #stageOf({ target, sessions }: OwnRequests): JobStage {
    const { running, secrets, timeoutMs, signal, sessions: shared } = this.#stage;
    return { running, secrets, timeoutMs, signal, target, sessions: { ...sessions, send: shared.send.bind(shared) } };
  }

  async #pause(ms: number): Promise<void> {
    // A listener for each waiting job would slow the signal down.
    for (const end = performance.now() + ms; !this.#signal.aborted && performance.now() < end; )
      await sleep(Math.min(PAUSE_MS.first, end - performance.now()));
  }
}
