/** A job that runs on a schedule. A run treats it like a request that a scheduler sends. */
export interface TimedJob {
  /**
   * How a trial starts the job. `timer`: code that Idemproof loads into the service fires the timer early. `command`:
   * the trial runs a command from the target file. `polls`: the trial backdates rows, and the service's own polling
   * finds them. `start`: the trial starts a new process, which runs the job at startup.
   */
  readonly kind: "timer" | "command" | "polls" | "start";
  readonly ofStart?: JobOfStart;
  /** The job's name. For a command, that is its command line. */
  readonly name: string;
  /** Some services start a job's schedule after a delay. This names the one-shot timer that causes that delay. */
  readonly startedBy?: string | undefined;
  /** The interval of a plain timer or sleep. Undefined or 0 for other schedules. */
  readonly everyMs?: number | undefined;
  /** True if the job cannot run twice at once, because only one process has its timer. */
  readonly isAlone?: boolean;
  /** True if at least one replica lacks the job's timer, for example because only a worker process has it. */
  readonly isOfFewProcesses?: boolean;
}

export interface JobOfStart {
  /** The command that starts the replica or the worker. It is empty for a container. */
  readonly command: string;
  /** Whether the process opens a port when it is ready. */
  readonly listens: boolean;
  /** The SQL statements at startup that may search for work, such as expired orders. `tables` lists their tables. */
  readonly statements: readonly string[];
  readonly tables: readonly string[];
  /**
   * True if the `statements` have no range condition, such as `expires_at < now()`, or if requests send them too. They
   * may then only fill a cache or serve a request, and not be a job at all.
   */
  readonly isGuess: boolean;
  /** True if the job runs at the startup of the service's only replica, so that no request can run at the same time. */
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
