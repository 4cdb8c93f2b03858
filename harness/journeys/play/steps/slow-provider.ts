/** Holds back the response of a provider that has done the work, until the service stops waiting for it. */

import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { until } from "../../../service/until.ts";
import type { Play } from "../play.ts";

const LOOK_EVERY_MS = 25;

/** Resolves to true when the service closes the call or responds to its client, and to false after `mostMs`. */
export function givesUpOnCall(play: Play, { isLate }: HandlerPoint, mostMs: number): Promise<boolean> {
  const { target, service } = play.setting;
  const { length } = play.outcomes;
  const hasClosed = (): boolean => [...target.gate.open.held].some((one) => "left" in one && one.left?.aborted);
  const hasResponded = (): boolean => !isLate && play.outcomes.length > length;
  return until(() => hasClosed() || hasResponded() || service.signal.aborted, mostMs, LOOK_EVERY_MS);
}
