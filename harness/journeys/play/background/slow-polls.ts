/**
 * Learns the polls that the short watch before the first request has missed, such as a sweeper that runs every 2.5 s.
 * A play does not wait for an unknown poll, so the work of that poll would look lost.
 */
import { until } from "../../../service/until.ts";
import { sequenceTrial } from "../../plans/route-plans.ts";
import type { Plays } from "../plays.ts";
import type { RestorableTarget } from "../service/restorable-target.ts";
import { POLL_MS_MAX } from "./polls.ts";

/** The longest interval of a poll, with a margin for a busy machine. */
const PERIOD_MS = POLL_MS_MAX + 500;
const LOOK_EVERY_MS = 50;

const watched = new WeakSet<RestorableTarget>();

/** Restores the stores, and watches the idle service for a whole interval. Each environment does that only once. */
export async function learnSlowPolls({ target, plays }: { target: RestorableTarget; plays: Plays }): Promise<void> {
  if (watched.has(target)) return;
  watched.add(target);
  await plays.begin(sequenceTrial("clean", []));
  const from = performance.now();
  await target.waits.pass(PERIOD_MS);
  // A statement counts as a poll after two runs with the same result. Its first run may differ, so allow for three.
  const hasNoCandidate = (): boolean => target.polls.unknownAt < Math.max(from, performance.now() - PERIOD_MS);
  await until(() => target.service.signal.aborted || hasNoCandidate(), 2 * PERIOD_MS, LOOK_EVERY_MS);
}
