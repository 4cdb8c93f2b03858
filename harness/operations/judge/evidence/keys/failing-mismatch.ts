/** Decides whether a used key makes every request with another payload fail. That tells a client to retry for ever. */

import type { History, KeyGroup, Recorded } from "../../../../model/run/history.ts";
import { isAccepted, isServerError, isTurnedAway } from "../../../../model/run/responses.ts";
import { saysInProgress } from "../../../../model/target/retry-signal.ts";
import { isAfter } from "./key-group.ts";

/**
 * True if the payload of `other` got a server error at least twice, and nothing else. Afterwards, the first payload must
 * still get its response, and the other one must succeed with a new key.
 */
export function alwaysFails(history: History, group: KeyGroup, owner: Recorded, other: Recorded): boolean {
  if (history.faults.length > 0 || history.otherFaults.length > 0) return false;
  const like = ({ attempt: { fingerprint } }: Recorded, since: Recorded) =>
    group.attempts.filter((one) => one.attempt.fingerprint === fingerprint && isAfter(one, since));
  const tries = like(other, owner);
  const last = tries.at(-1);
  if (last === undefined || tries.length < 2 || !tries.every(isLastingError)) return false;
  const { endpoint, payload, key } = other.attempt;
  const isControl = ({ attempt }: Recorded): boolean =>
    attempt.key !== key && attempt.endpoint === endpoint && JSON.stringify(attempt.payload) === JSON.stringify(payload);
  const controls = history.attempts.filter((one) => isControl(one) && isAfter(one, last));
  return [like(owner, last), controls].every((some) => some.some((one) => isAccepted(history, one)));
}

function isLastingError(one: Recorded): boolean {
  const isBusy: boolean = isTurnedAway(one);
  return isServerError(one) && !isBusy && !saysInProgress(one.outcome);
}
