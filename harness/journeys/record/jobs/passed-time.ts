/** Lets time pass in a checkpoint: each time that the test has stored moves back. */

import { DAY_MS } from "../../../core/duration.ts";
import type { Checkpoint } from "../../play/state/checkpoint.ts";
import { withShiftedTimes } from "../../play/state/stored-times.ts";

const HOUR_MS = 3_600_000;
/** A job that waits for exactly an hour must find the row too. */
const MARGIN_MS = 120_000;
/** A ten-digit number that is further from now is no Unix time. */
const TIME_MS_MAX = 800 * DAY_MS;
/** The requests that race with a job need their sessions. */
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
