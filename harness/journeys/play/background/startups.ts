/** Tells the job of a starting process from what comes before it, such as migrations. Only the job gets breakpoints. */

import type { Process } from "./job-pace.ts";

export interface Startup {
  readonly process: Process;
  /** The job begins with one of these statements. */
  readonly statements: readonly string[];
  /** The sessions of the replica whose store proxy the new process shares. */
  readonly olderSessions: ReadonlySet<unknown>;
  hasBegun: boolean;
}

export class Startups {
  readonly all = new Set<Startup>();

  /** Call this for each statement, because it also notes the beginning of a job. */
  precedesJob(session: unknown, process: Process, text: string): boolean {
    const own = [...this.all].find((one) => one.process === process && !one.olderSessions.has(session));
    if (own === undefined) return false;
    own.hasBegun ||= own.statements.includes(text);
    return !own.hasBegun;
  }
}
