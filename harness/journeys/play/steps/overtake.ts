/** Pauses a request at a breakpoint, and runs the competing requests or jobs during that pause. */

import { deferred } from "../../../service/deferred.ts";
import { until } from "../../../service/until.ts";
import type { Breakpoint } from "../gate/breakpoints.ts";
import type { Play } from "../play.ts";
import { abandonAt } from "./abandoned-key.ts";
import { ArmedBreakpoint } from "./armed-breakpoint.ts";
import { Rival } from "./rival.ts";
import { HOLD_MS } from "./rival-waits.ts";
import { replicaOfRival, type StepOf } from "./step-choices.ts";

/** How long the service gets to free its key after the response to a timeout, and to go on after the pause. */
const AFTER_TIMEOUT_MS = 50;

export async function overtake(play: Play, step: StepOf<"overtake">): Promise<boolean> {
  if (step.timesOutWithinMs === undefined) return pauseFor(play, step);
  const { target, learnt, requests } = play.setting;
  // The handler keeps running after its response, and its statements must not count as background work.
  return target.gate.asking(async () => {
    const isReached = await pauseFor(play, step);
    if (isReached) await target.waits.settle(learnt.quietMs + AFTER_TIMEOUT_MS + requests.main.tookMs);
    return isReached;
  });
}

async function pauseFor(
  play: Play,
  {
    members: [held = "", other, third],
    at,
    isAfter,
    pauseMs,
    untilPassed,
    thenFails,
    otherWaitsAt,
    timesOutWithinMs,
    otherFails,
    failsFirstAt,
  }: StepOf<"overtake">,
): Promise<boolean> {
  if (failsFirstAt && !(await abandonAt(play, held, failsFirstAt, (pauseMs ?? 0) / 2))) return false;
  const [rival, nextRival] = [new Rival(play, other), new Rival(play, third, false)];
  const first = deferred();
  const onHit: Breakpoint["onHit"] = async (process) => {
    if (timesOutWithinMs !== undefined && !(await timesOut(play, timesOutWithinMs))) return "go";
    if (pauseMs !== undefined) {
      await play.ageTo(pauseMs, false);
      play.end.hasExpired = true;
    }
    // If the competing request needs an id from the first request's response, wait for that response. A background job
    // may hit the breakpoint before the response has arrived.
    if (other && play.setting.requests.named(other).follows) await until(() => play.outcomes.length > 0, HOLD_MS.most);
    const replica = replicaOfRival(process, isAfter);
    if (otherFails) await rival.failAt(at, replica);
    else await (otherWaitsAt ? rival.runUpTo(otherWaitsAt, first.promise) : rival.run(replica, untilPassed && at));
    // The request that has failed may leave a new lease, which must be able to expire too.
    if (otherFails) delete play.end.agedMs;
    if (third !== undefined) await nextRival.run(replica);
    if (!thenFails || play.open.length > 0) return "go";
    play.end.hasLateFault = true;
    return "fail";
  };
  const breakpoint = new ArmedBreakpoint(play, { at, isAfter: isAfter ?? false, onHit });
  try {
    if (!failsFirstAt) await play.send([held], 0, { delayMs: timesOutWithinMs ?? 0 });
    if (!(await breakpoint.untilHit())) return false;
    if (timesOutWithinMs !== undefined) return rival.ended !== undefined;
    return (!otherWaitsAt || rival.hasWaited) && (!otherFails || rival.hasFailed);
  } finally {
    first.resolve();
    breakpoint.disarm();
    await Promise.all([rival.ended, nextRival.ended]);
  }
}

/** Resolves to whether the service gives up on its paused request, and responds to it. */
async function timesOut(play: Play, withinMs: number): Promise<boolean> {
  const { scheduled, gate } = play.target;
  const hasResponded = (): boolean => play.outcomes.length > 0;
  if (!(await scheduled.runDeadlines(hasResponded))) await until(hasResponded, withinMs);
  if (!hasResponded()) return false;
  gate.touch();
  await until(() => gate.silentMs > AFTER_TIMEOUT_MS, HOLD_MS.least);
  // The request has lost its hold on the key, and its error is no fault of the service.
  play.end.hasExpired = true;
  play.end.hasLateFault = true;
  return true;
}
