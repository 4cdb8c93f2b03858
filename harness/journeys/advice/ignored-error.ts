/**
 * Finds the statement whose error the service has ignored.
 * The report names that statement as the cause of the failure, because the writes after it are only consequences.
 */
import { isFirstAccepted, type Seen, type Statement } from "./repairs/seen.ts";

export function ignoredErrorIn(seen: Seen): Statement | undefined {
  const { trial, first } = seen;
  const isAccepted = trial.fault?.id === "write-refused" && isFirstAccepted(seen);
  if (!isAccepted || trial.end.isInJob) return undefined;
  const last = first.findLastIndex(({ step }) => step.hasFailed);
  if (last < 0) return undefined;
  // In an aborted transaction, all statements after the first error fail too.
  const start = 1 + first.findLastIndex(({ step }, at) => at < last && !step.hasFailed);
  const failed = first[start];
  const isRetried = first.slice(last + 1).some(({ step }) => step.text === failed?.step.text);
  return isRetried || failed?.step.kind === "commit" ? undefined : failed;
}
