/** Work that the passing of time starts. A run treats it as a request that a scheduler sends. */
export interface TimedJob {
  /** `timer`: a hook fires it early. `command`: the journey names it. `polls`: they find the aged rows by themselves. */
  readonly kind: "timer" | "command" | "polls";
  /** For a command: its line. */
  readonly name: string;
  /** The one-shot timer that sets its timer after each start. */
  readonly startedBy?: string | undefined;
  /** It cannot run twice at once, because a single process has the timer. */
  readonly isAlone?: boolean;
  /** Only workers have the timer, or only one of the replicas. */
  readonly isOfFewProcesses?: boolean;
}

/** The name of its row in the scorecard. */
export function routeOfJob({ name }: TimedJob): string {
  return `JOB ${name}`;
}

/** The name may begin with that of its journey. */
export function isJobName(name: string): boolean {
  return /^([\w-]+: )?JOB /i.test(name);
}
