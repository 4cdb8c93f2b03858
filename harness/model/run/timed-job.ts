/** A job that runs on a schedule. A run treats it like a request that a scheduler sends. */
export interface TimedJob {
  /**
   * How a trial starts the job. `timer`: a hook fires its timer early. `command`: it runs the journey's command.
   * `polls`: the service's polling finds the aged rows. `start`: a new process runs it at startup.
   */
  readonly kind: "timer" | "command" | "polls" | "start";
  readonly ofStart?: JobOfStart;
  /** The job's name. For a command, that is its command line. */
  readonly name: string;
  /** The name of the one-shot timer that sets this job's timer after each start. */
  readonly startedBy?: string | undefined;
  /** True if the job cannot run twice at once, because only one process has its timer. */
  readonly isAlone?: boolean;
  /** True if only workers have the timer, or only one of the replicas. */
  readonly isOfFewProcesses?: boolean;
}

export interface JobOfStart {
  /** The command that starts the replica or the worker. It is empty for a container. */
  readonly command: string;
  /** Whether the process opens a port when it is ready. */
  readonly listens: boolean;
  /** The startup statements that may look for due rows. `tables` lists their tables. */
  readonly statements: readonly string[];
  readonly tables: readonly string[];
  /** True if none of the statements compares values, so that they may only fill a cache. */
  readonly isGuess: boolean;
  /** True if the service has only one replica, so that no request can run during this job. */
  readonly precedesRequests: boolean;
}

/** Returns the name of a job's row in the scorecard, such as `JOB expireOrders in server.mjs`. */
export function routeOfJob({ name }: TimedJob): string {
  return `JOB ${name}`;
}

/** Whether a route's name is that of a timed job. The name may have its journey's name as a prefix. */
export function isJobName(name: string): boolean {
  return /^([\w-]+: )?JOB /i.test(name);
}
