/** Separates a starting process's job from the work before it, such as migrations. Only the job gets breakpoints. */

import type { Process } from "./job-pace.ts";

export interface Startup {
  readonly process: Process;
  /** The job begins with one of these statements. */
  readonly statements: readonly string[];
  /** The database sessions that were open before the new process started. It shares a store proxy with a replica. */
  readonly olderSessions: ReadonlySet<unknown>;
  hasBegun: boolean;
}

export class Startups {
  readonly all = new Set<Startup>();

  /**
   * Whether a starting process sends this statement before its job. Call it for each statement: it detects the job's
   * start.
   */
  precedesJob(session: unknown, process: Process, text: string): boolean {
    const own = [...this.all].find((one) => one.process === process && !one.olderSessions.has(session));
    if (own === undefined) return false;
    own.hasBegun ||= own.statements.includes(text);
    return !own.hasBegun;
  }
}
