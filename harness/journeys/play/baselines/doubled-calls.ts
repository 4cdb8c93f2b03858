/**
 * Finds a call to a provider that the service sometimes makes twice without any injected fault, for example after a
 * timeout. Trials that compare that call would pass or fail by chance, so it is reported as a separate finding.
 */

import { setTimeout as sleep } from "node:timers/promises";
import { type Changes, differencesBetween, type StateChange, type Varying } from "../../../model/run/state-changes.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import { POLL_MS_MAX } from "../background/polls.ts";
import { LATE_WRITE_MS } from "../background/stray-writes.ts";
import type { BaselineSetting } from "./baselines.ts";
import type { DoubledCall } from "./noise.ts";

/**
 * Limits the extra baseline runs that check whether the service sometimes makes a call twice. `confirming` applies if a
 * baseline run has shown the second call, and `probing` if only a trial has shown it.
 */
const SERIES = { confirming: { plays: 30, ms: 20_000 }, probing: { plays: 6, ms: 600 } };

type Series = typeof SERIES.probing;

/**
 * Lists the outgoing calls that both plays make, but a different number of times. It ignores a call that one play does
 * not make at all, because sampling or caching may explain that.
 */
export function doubledCallsIn(
  one: Changes,
  other: Changes,
  varying: Varying,
): readonly Pick<DoubledCall, "call" | "usual">[] {
  return differencesBetween(one.filter(isCall), other.filter(isCall), varying).flatMap(({ change: call, side }) => {
    const usual = Math.min(countOf(call, one, varying), countOf(call, other, varying));
    return side !== "other" && usual > 0 ? { call, usual } : [];
  });
}

/**
 * Compares the changes of two baseline runs, and records each call that one run made more often than the other. Set
 * `mayBeStray` if the extra call may come from a timer that an earlier trial left in the service.
 */
export async function learnDoubledCalls(
  setting: BaselineSetting,
  one: Changes,
  other: Changes,
  mayBeStray = false,
): Promise<void> {
  const { name, requests, target, comparison } = setting;
  const known = target.noise.doubledCallsOf(name);
  for (const { call, usual } of doubledCallsIn(one, other, comparison.varying)) {
    const { place } = call;
    const earlier = known.get(place);
    if (target.noise.isIgnored(place) || earlier?.recurs) continue;
    // If this call was doubled before, do not try to reproduce the extra call again. In the mode `isLastResort`, mark
    // it as recurring anyway. That mode ignores all differences between baselines, so nothing else would report it.
    const recurs = earlier
      ? target.isLastResort
      : await target.strays.keepingSuspects(() => comesAgain(setting, call, usual));
    if (recurs) target.noise.ofRoute(requests.main.route)[place] = "write";
    if (recurs || !earlier) known.set(place, { call, usual, recurs, isOpen: recurs || !mayBeStray });
  }
}

/** Runs a few baselines to check whether a trial's extra call also occurs without any disturbance. */
export async function probeCalls(setting: BaselineSetting, baseline: Changes): Promise<void> {
  for await (const changes of seriesOf(setting, SERIES.probing))
    await learnDoubledCalls(setting, changes, baseline, true);
}

async function comesAgain(setting: BaselineSetting, call: StateChange, usual: number): Promise<boolean> {
  await sleep(LATE_WRITE_MS, undefined, { signal: setting.service.signal });
  const counts = new Set<number>();
  for await (const changes of seriesOf(setting, SERIES.confirming, POLL_MS_MAX)) {
    const count = countOf(call, changes, setting.comparison.varying);
    // Give up if a run makes fewer calls than usual.
    // The missing call may arrive late, during the next run, which would then seem to make an extra call.
    if (count < usual) return false;
    if (counts.add(count).size > 1) return true;
  }
  return false;
}

async function* seriesOf(setting: BaselineSetting, most: Series, pollMs?: number): AsyncIterable<Changes> {
  const { name, target, learnt, plays } = setting;
  const endsAt = performance.now() + most.ms;
  for (let left = most.plays; left > 0 && performance.now() < endsAt; left -= 1) {
    const play = await plays.send(sequenceTrial("clean", [name]), (one) => one.send([name], 0));
    if (play.open.length > 0) return;
    await target.waits.drain(learnt.quietMs);
    await target.waits.settle(learnt.quietMs, pollMs);
    yield await play.look();
  }
}

function countOf(call: StateChange, changes: Changes, varying: Varying): number {
  return changes.filter((one) => one.place === call.place && differencesBetween([one], [call], varying).length === 0)
    .length;
}

function isCall({ kind }: StateChange): boolean {
  return kind === "call";
}
