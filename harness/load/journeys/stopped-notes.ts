/** The notes in a load test's report about simulated users who did not finish their journey. */
import { counted } from "../../core/counted.ts";
import type { Users } from "./users.ts";

export function stoppedNotes({ books: { stopped }, refused, signedOut }: Users, hasRestarted: boolean): string[] {
  return [
    ...[...refused.values()].map(
      ({ step, why, count }) => `${counted(count, "user")} stopped at ${step.route}, which ${why}`,
    ),
    stopped > 0 &&
      `${counted(stopped, "user")} stopped halfway. Each may hide a duplicate of its last request, or of a job`,
    signedOut > 0 &&
      hasRestarted &&
      `${counted(signedOut, "user")} may have lost their session in a restart. A load does not sign in again, so it did not test their retries: \`idemproof run\` does`,
  ].filter((note) => note !== false);
}
