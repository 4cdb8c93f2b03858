/** Polls the jobs that a load starts, as their clients would. The polls are not included in any figure. */
import { setTimeout as sleep } from "node:timers/promises";
import { LOAD_SCENARIO } from "../../model/run/scenario.ts";
import { hasEnded } from "../../model/target/job.ts";
import type { Attempt, Outcome } from "../../model/target/operation.ts";
import { redacted } from "../../model/target/secrets.ts";
import { type JobStage, lookAt } from "../../operations/run/sending/job-link.ts";
import { addJob, type Followed, jobIn, UNNAMED_MS_MAX } from "../../operations/run/sending/jobs.ts";
import type { Stage } from "../../operations/run/stage.ts";
import type { OwnRequests } from "./own-requests.ts";
import type { Window } from "./windows.ts";

/** The pause before each poll doubles, so that a long queue of jobs causes few polls. */
const PAUSE_MS = { first: 500, most: 8_000 };

export class AcceptedJobs {
  readonly #stage: Stage;
  readonly #signal: AbortSignal;
  /** For each endpoint: the last time that a poll found one of its jobs finished. */
  readonly #movedAt = new Map<string, number>();
  #busyUntil = 0;

  /** `signal` aborts when the load must end. */
  constructor(stage: Stage, signal: AbortSignal) {
    this.#stage = stage;
    this.#signal = signal;
  }

  /** Adds the job that the response names to `jobs`, the list of one operation. */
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

  /** Waits for jobs that no response named. A duplicate, or a request whose response was lost, may have started one. */
  untilUnnamedEnded(): Promise<void> {
    return this.#pause(this.#busyUntil - performance.now());
  }

  async #poll(stage: JobStage, job: Followed): Promise<void> {
    const { attempt, pending, acceptedAt } = job;
    for (let round = 0, waitMs = 0; job.path !== null && !hasEnded(job.sight); round += 1) {
      await this.#pause(Math.min(PAUSE_MS.most, Math.max(waitMs, PAUSE_MS.first * 2 ** round)));
      if (this.#signal.aborted) {
        // Marks the job as unknown, because an open job would count as stuck.
        job.sight = { ...job.sight, ending: "unknown" };
        return;
      }
      const from = performance.now();
      ({ sight: job.sight, waitMs } = await lookAt(stage, job, attempt.replica + round));
      if (hasEnded(job.sight)) this.#movedAt.set(attempt.endpoint, performance.now());
      // Stops if the job is gone, because a queue may remove finished jobs. Not at the first poll, when a replica may
      // not know a new job yet.
      if (job.sight.ending === "gone" && round > 0) return;
      // Allows one extra pause, because the end of another job is seen only at its next poll.
      const movedAt = Math.max(acceptedAt, this.#movedAt.get(attempt.endpoint) ?? 0);
      if (from >= movedAt + pending.withinMs + PAUSE_MS.most) return;
    }
  }

  #stageOf({ target, sessions }: OwnRequests): JobStage {
    const { running, secrets, timeoutMs, signal, sessions: shared } = this.#stage;
    return { running, secrets, timeoutMs, signal, target, sessions: { ...sessions, send: shared.send.bind(shared) } };
  }

  async #pause(ms: number): Promise<void> {
    // Polls the signal, because a listener for each waiting job would be slow.
    for (const end = performance.now() + ms; !this.#signal.aborted && performance.now() < end; )
      await sleep(Math.min(PAUSE_MS.first, end - performance.now()));
  }
}
