/**
 * Some services run a job each time that a process starts. This file distinguishes the statements of that job from
 * earlier startup work, such as migrations. Trials pause statements, or make them fail, only inside the job.
 */

import type { Process } from "./job-pace.ts";

export interface Startup {
  readonly process: Process;
  /** The job begins with one of these statements. */
  readonly statements: readonly string[];
  /**
   * The database sessions that were open before the new process started. The new process shares a database proxy with a
   * running replica, and these sessions belong to that replica.
   */
  readonly olderSessions: ReadonlySet<unknown>;
  hasBegun: boolean;
}

export class Startups {
  readonly all = new Set<Startup>();

  /**
   * Whether this statement comes from a starting process that has not yet begun its job. Call this method for every
   * statement, because it also detects when the job begins.
   */
  precedesJob(session: unknown, process: Process, text: string): boolean {
    const own = [...this.all].find((one) => one.process === process && !one.olderSessions.has(session));
    if (own === undefined) return false;
    own.hasBegun ||= own.statements.includes(text);
    return !own.hasBegun;
  }
}
