/** Plays two requests in turn, before the job of the first one begins. On its own, a job runs between them by chance. */

import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { deferred } from "../../../service/deferred.ts";
import { until } from "../../../service/until.ts";
import type { Play } from "../play.ts";

/** The job goes on this long after the requests were due, because a request may need its lock or its connection. */
const DELAY_MS_MAX = 2_000;

interface Options {
  /** The first step of the job. A job that no poll starts waits there. */
  readonly at?: HandlerPoint | undefined;
  readonly replica?: number;
  /** Called after the last request has been sent, while the background job is still kept from starting. */
  beforeJob?(): Promise<void>;
}

export async function sendBeforeJob(
  play: Play,
  members: readonly string[],
  { at, replica = 0, beforeJob }: Options,
): Promise<void> {
  const { gate } = play.target;
  const { promise, resolve } = deferred();
  const { controlRuns, learnt } = play.setting;
  const delayMs = members.reduce((ms, one) => ms + 3 * controlRuns.baselineMsOf(one) + learnt.quietMs, DELAY_MS_MAX);
  const timer = setTimeout(resolve, delayMs);
  gate.pollsWaitFor = promise;
  await until(() => gate.open.flights.size === 0, DELAY_MS_MAX / 4);
  const disarm = at && gate.arm({ at, isAfter: false, onHit: () => promise.then(() => "go") });
  try {
    for (const member of members) {
      await play.send([member], replica);
      await play.target.waits.settle(learnt.quietMs);
      // The next request may send the same statement.
      disarm?.();
    }
    await beforeJob?.();
  } finally {
    disarm?.();
    clearTimeout(timer);
    resolve();
    gate.pollsWaitFor = undefined;
    gate.touch();
  }
}
