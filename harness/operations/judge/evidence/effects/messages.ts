/** Decides whether an acknowledged message or webhook must have an effect. */
import type { History, Recorded } from "../../../../model/run/history.ts";
import { isSuccess } from "../../../../model/run/responses.ts";
import { isForOtherEndpoint } from "../../../../model/target/delivery.ts";
import { oncePerHistory } from "../once.ts";

/**
 * Whether the message may be acknowledged without an effect. That is correct for a message that the receiver can never
 * process, which it may move to an error queue.
 */
export function mayHaveNoEffect(history: History, { attempt }: Recorded): boolean {
  if (!history.run.isReceiver) return false;
  return attempt.payload.kind === "invalid" || misrouted(history).has(attempt.reference);
}

/**
 * The markers of events that were also sent to a second endpoint, which did not acknowledge them. A real sender would
 * not be configured to deliver them there.
 */
const misrouted = oncePerHistory((history): ReadonlySet<string> => {
  const refused = history.operations.filter(
    ({ kinds, attempts }) => kinds.some(isForOtherEndpoint) && !attempts.some((one) => isSuccess(history, one)),
  );
  return new Set(refused.map(({ reference }) => reference));
});
