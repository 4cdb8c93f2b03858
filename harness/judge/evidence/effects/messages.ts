/** What the acknowledgement of a message or a webhook promises. */
import type { History, Recorded } from "../../../model/run/history.ts";
import { isForOtherEndpoint } from "../../../model/target/delivery.ts";
import { oncePerHistory } from "../once.ts";
import { isSuccess } from "../responses/responses.ts";

/**
 * A receiver correctly acknowledges a message that it can never process, for example after moving it to an error queue.
 */
export function mayHaveNoEffect(history: History, { attempt }: Recorded): boolean {
  if (!history.run.isReceiver) return false;
  return attempt.payload.kind === "invalid" || misrouted(history).has(attempt.reference);
}

/** Markers of events that another endpoint did not acknowledge. No real sender is set up to deliver them there. */
const misrouted = oncePerHistory((history): ReadonlySet<string> => {
  const refused = history.operations.filter(
    ({ kinds, attempts }) => kinds.some(isForOtherEndpoint) && !attempts.some((one) => isSuccess(history, one)),
  );
  return new Set(refused.map(({ reference }) => reference));
});
