/** Simulates the passing of time in a checkpoint, by moving back each timestamp that the test has stored. */

import { DAY_MS } from "../../../core/duration.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { withShiftedTimes } from "../../play/state/stored-times.ts";

const HOUR_MS = 3_600_000;
/** Timestamps move back by this extra time, so that a job for rows "older than one hour" has work after one hour. */
const MARGIN_MS = 120_000;
/** A ten-digit number does not count as a Unix time if it is further than this from now. */
const TIME_MS_MAX = 800 * DAY_MS;
/**
 * Matches tables and columns of sessions and tokens.
 * Their timestamps are not moved back, because a request that races with a job needs a valid session.
 */
const OF_SESSION = /session|token/i;

export const AGES = [
  { words: "an hour", ms: HOUR_MS },
  { words: "a day", ms: DAY_MS },
  { words: "40 days", ms: 40 * DAY_MS },
] as const;

export function afterTime(checkpoint: Checkpoint, first: Checkpoint, ms: number): Checkpoint {
  const moves = (epochMs: number, site: string): boolean =>
    Math.abs(epochMs - checkpoint.atMs) < TIME_MS_MAX && !OF_SESSION.test(site);
  const shift = { seconds: -(ms + MARGIN_MS) / 1000, isDeep: true, movesDates: true, moves };
  const states = checkpoint.states.map((state, at) => withShiftedTimes(state, { ...shift, since: first.states[at] }));
  return { ...checkpoint, states };
}
