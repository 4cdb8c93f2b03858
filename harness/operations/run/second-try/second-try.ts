/**
 * If a service fails its first fault-free requests, Idemproof's table watching or proxies may be the cause. To find
 * out, the service is restarted without all of them, and then with one at a time.
 */
import { Failure } from "../../../core/fail.ts";
import type { Target } from "../../../model/target/target.ts";
import { withBlocks } from "../../../service/sandbox/blocks.ts";
import { lastingFailure } from "../calibration/clean-requests.ts";
import type { Stage } from "../stage.ts";
import { type Parts, type Suspect, suspectsOf } from "./suspects.ts";
import { failureWith, type TrialOptions } from "./trial.ts";

/** Checks that the service still works. Call it with the first environment after the calibration. */
export type CheckUndisturbed = (stage: Stage) => Promise<void>;

/** Thrown if the service stopped working after Idemproof began to watch its tables. */
class FailureWhileWatched extends Failure {}

const LIST = new Intl.ListFormat("en");

/**
 * `work` starts the environments, calibrates, calls `check`, and continues. It must stop everything before it throws,
 * because it may be called again. `used` lists the parts that any of its environments has.
 *
 * Throws a `not-ready` failure that names the part which breaks the service.
 */
export async function withSecondTry<Value>(
  target: Target,
  options: TrialOptions & { readonly used: Parts },
  work: (check: CheckUndisturbed) => Promise<Value>,
): Promise<Value> {
  const hasSuspects = suspectsOf(target.file, options.used, true).length > 0;
  try {
    return await work(hasSuspects ? checkUndisturbed : skipCheck);
  } catch (error) {
    if (!(error instanceof Failure) || error.service === undefined) throw error;
    const isWatching = error instanceof FailureWhileWatched;
    const suspects = suspectsOf(target.file, options.used, isWatching);
    if (suspects.length === 0) throw await withBlocks(error, target);
    const titles = LIST.format(suspects.map(({ title }) => title));
    options.progress.step(`the service has failed: trying it again without ${titles}`);
    if ((await failureWith(null, target, options)) !== null) {
      // The service also fails without Idemproof's proxies and table watching. If its first requests succeeded,
      // continue the run and let the scenarios judge the failure.
      if (isWatching) return work(skipCheck);
      throw await withBlocks(error, target);
    }
    for (const suspect of suspects) {
      options.progress.step(`the service works without them: trying it with ${suspect.title}`);
      if (await isCause(suspect, target, options)) throw cannotBear(target, suspect, error);
    }
    throw notRepeated(target, suspects, error);
  }
}

/**
 * A failed request is proof, because the trial has retried it. A start can fail by chance, so that experiment is
 * repeated.
 */
async function isCause(suspect: Suspect, target: Target, options: TrialOptions): Promise<boolean> {
  const failure = await failureWith(suspect, target, options);
  if (failure?.service === undefined) return false;
  if (failure.service.at === "request") return true;
  return (await failureWith(null, target, options)) === null && (await failureWith(suspect, target, options)) !== null;
}

async function checkUndisturbed(stage: Stage): Promise<void> {
  const failure = stage.state.hasFailedSample ? await lastingFailure(stage, "undisturbed") : null;
  if (failure !== null) throw new FailureWhileWatched(failure.code, failure.message, { service: { at: "request" } });
}

async function skipCheck(): Promise<void> {}

function cannotBear({ file }: Target, { title, line, loss }: Suspect, cause: Failure): Failure {
  const lines = [
    `${file.name} fails with ${title}, and works without it. This says nothing about its idempotency keys.`,
    `To switch it off, add \`${line}\` to the target file. A run then ${loss}.`,
    `The failure was: ${cause.message}`,
  ];
  // Clear `refusal` and `isOfSetup`, because the requests in the target file did not cause this failure.
  return new Failure("not-ready", lines.join("\n"), { cause, refusal: undefined, isOfSetup: false });
}

function notRepeated({ file }: Target, suspects: readonly Suspect[], cause: Failure): Failure {
  const lines = LIST.format(suspects.map(({ title, line }) => `\`${line}\` for ${title}`));
  const note = `${file.name} worked when it was started again. If the failure returns, switch off a part of Idemproof: ${lines}`;
  return new Failure("not-ready", `${cause.message}\n${note}`, { cause });
}
