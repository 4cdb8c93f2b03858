/** Work that the passing of time starts. A run treats it as a request that a scheduler sends. */
export interface TimedJob {
  /**
   * `timer`: a hook fires it early. `command`: the journey names it. `polls`: they find the aged rows by themselves.
   * `start`: a new process runs it.
   */
  readonly kind: "timer" | "command" | "polls" | "start";
  readonly ofStart?: JobOfStart;
  /** For a command: its line. */
  readonly name: string;
  /** The one-shot timer that sets its timer after each start. */
  readonly startedBy?: string | undefined;
  /** It cannot run twice at once, because a single process has the timer. */
  readonly isAlone?: boolean;
  /** Only workers have the timer, or only one of the replicas. */
  readonly isOfFewProcesses?: boolean;
}

export interface JobOfStart {
  /** The command of a replica or a worker. Empty for a container. */
  readonly command: string;
  /** Whether the process opens its port. */
  readonly listens: boolean;
  /** The statements with which it may look for due rows, and their tables. */
  readonly statements: readonly string[];
  readonly tables: readonly string[];
  /** None of them compares values, so they may only fill a cache. */
  readonly isGuess: boolean;
  /** The service has one replica, so no older process serves a request meanwhile. */
  readonly precedesRequests: boolean;
}

/** The name of its row in the scorecard. */
export function routeOfJob({ name }: TimedJob): string {
  return `JOB ${name}`;
}

/** The name may begin with that of its journey. */
export function isJobName(name: string): boolean {
  return /^([\w-]+: )?JOB /i.test(name);
}
