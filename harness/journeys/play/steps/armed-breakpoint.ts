/** A breakpoint that is set for one play, and that records whether it was hit. */

import type { HandlerPoint } from "../../../model/run/trial-plan.ts";
import { until } from "../../../service/until.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import type { Breakpoint } from "../gate/breakpoints.ts";
import type { Play } from "../play.ts";

/** The extra time that background work gets to reach a breakpoint on a busy machine. */
const LATE_MS = 300;

export class ArmedBreakpoint {
  readonly disarm: () => void;
  readonly #play: Play;
  readonly #at: HandlerPoint;
  #hit: Promise<unknown> | undefined;

  constructor(play: Play, breakpoint: Breakpoint) {
    this.#play = play;
    this.#at = breakpoint.at;
    const onHit: Breakpoint["onHit"] = (process) => {
      if (breakpoint.at.isLate) play.end.isInJob = true;
      const action = breakpoint.onHit(process);
      this.#hit = action;
      // If `onHit` fails, let the paused statement continue. `untilHit` rethrows the error later.
      return action.catch(() => "go");
    };
    this.disarm = play.target.gate.arm({ ...breakpoint, onHit });
  }

  /** Waits, after the response, until the breakpoint is hit. Returns false if the service becomes idle first. */
  async untilHit(): Promise<boolean> {
    const { target, learnt } = this.#play.setting;
    const dueAt = performance.now() + (this.#at.isLate && this.#play.awaitsDelayedJob ? POLL_MS_MAX : 0);
    // Always wait `LATE_MS` longer, even if the breakpoint seems to be in the request and not in background work.
    // If the machine was busy during the baseline run, we may have mistaken background work for a part of the request.
    const isOver = () =>
      target.waits.isSettled(learnt.quietMs + LATE_MS, this.#at.isLate ? POLL_MS_MAX : 0) && performance.now() >= dueAt;
    await until(() => this.#hit !== undefined || isOver(), 3 * (learnt.quietMs + POLL_MS_MAX));
    this.disarm();
    return (await this.#hit) !== undefined;
  }
}
