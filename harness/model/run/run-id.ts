/** The id of a run. */

import { randomBytes } from "node:crypto";

/**
 * Creates the random prefix of a run's `${operation}` values. It separates this run's rows from those of other runs.
 */
export function newRunId(): string {
  return `ip${randomBytes(4).toString("hex")}`;
}
