/** Pauses a request at a breakpoint, and runs the competing requests or jobs during that pause. */

import { deferred } from "../../../service/deferred.ts";
import { until } from "../../../service/until.ts";
import type { Breakpoint } from "../gate/breakpoints.ts";
import type { Play } from "../play.ts";
import { ArmedBreakpoint } from "./armed-breakpoint.ts";
import { Rival } from "./rival.ts";
import { HOLD_MS } from "./rival-waits.ts";
import { replicaOfRival, type StepOf } from "./step-choices.ts";

export async function overtake(
  play: Play,
  {
    members: [held = "", other, third],
    at,
    isAfter,
    pauseMs,
    untilPassed,
    thenFails,
    otherWaitsAt,
  }: StepOf<"overtake">,
): Promise<boolean> {
  const [rival, nextRival] = [new Rival(play, other), new Rival(play, third, false)];
  const first = deferred();
  const onHit: Breakpoint["onHit"] = async (process) => {
    if (pauseMs !== undefined) {
      await play.ageTo(pauseMs, false);
      play.end.hasExpired = true;
    }
    // If the competing request needs an id from the first request's response, wait for that response. A background job
    // may hit the breakpoint before the response has arrived.
    if (other && play.setting.requests.named(other).follows) await until(() => play.outcomes.length > 0, HOLD_MS.most);
    const replica = replicaOfRival(process, isAfter);
    await (otherWaitsAt ? rival.runUpTo(otherWaitsAt, first.promise) : rival.run(replica, untilPassed && at));
    if (third !== undefined) await nextRival.run(replica);
    if (!thenFails || play.open.length > 0) return "go";
    play.end.hasLateFault = true;
    return "fail";
  };
  const breakpoint = new ArmedBreakpoint(play, { at, isAfter: isAfter ?? false, onHit });
  try {
    await play.send([held], 0);
    return (await breakpoint.untilHit()) && (otherWaitsAt === undefined || rival.hasWaited);
  } finally {
    first.resolve();
    breakpoint.disarm();
    await Promise.all([rival.ended, nextRival.ended]);
  }
}
