/**
 * Polls the background job of a fault-free request. If polling fails, the target file's `pending` setting is wrong, and
 * no verdict would be reliable.
 */
import { Failure } from "../../../core/fail.ts";
import { hasEnded } from "../../../model/target/job.ts";
import type { Attempt, Outcome } from "../../../model/target/operation.ts";
import { redacted } from "../../../model/target/secrets.ts";
import { type Followed, follow, jobIn } from "../sending/jobs.ts";
import type { Stage } from "../stage.ts";

/**
 * Waits for the job to end. Resolves to its last response if it failed, and otherwise to null. Throws a `not-ready`
 * failure if the job does not end.
 */
export async function failureOfJob(stage: Stage, attempt: Attempt, outcome: Outcome): Promise<string | null> {
  const job = jobIn(stage, attempt, outcome);
  if (job === null) return null;
  await follow(stage, [job]);
  if (hasEnded(job.sight)) return job.sight.ending === "failed" ? job.sight.got : null;
  const message = `${stage.target.file.name}: a plain ${attempt.endpoint} was accepted, and ${problemOf(job)}`;
  throw new Failure("not-ready", redacted(message, stage.secrets));
}

function problemOf({ path, sight, pending: { follow: place, final, withinMs } }: Followed): string {
  if (path === null) return `its response (${sight.got}) names no job at ${place}: check \`pending.follow\``;
  const found = `after ${withinMs} ms GET ${path} got ${sight.got}, expected ${final.values.join(" or ")} at ${final.pointer}`;
  if (sight.ending === "open")
    return `${found}: check that a worker runs, and \`pending.final.values\` and \`pending.withinMs\``;
  if (sight.ending === "unknown")
    return `${found}: check \`pending.final.pointer\`, and that the user may read the job`;
  return `${found}: check \`pending.follow\` and \`pending.path\`. Idemproof ignores the host of a job's URL and polls only the service`;
}
