/** Simulates the passing of time in a checkpoint, by moving back each timestamp that the test has stored. */

import { DAY_MS } from "../../../core/duration.ts";
import { onceFor } from "../../../core/once-for.ts";
import { headersOf } from "../../../http/actions/request/exact-request.ts";
import { type Checkpoint, changedRows, tablesIn } from "../../play/state/checkpoint.ts";
import { withShiftedTimes } from "../../play/state/stored-times.ts";
import { isCredentialOf } from "../credential-headers.ts";
import type { JourneyRequest } from "../journey-requests.ts";

const HOUR_MS = 3_600_000;
/** Timestamps move back by this extra time, so that a job for rows "older than one hour" has work after one hour. */
const MARGIN_MS = 120_000;
/** A ten-digit number does not count as a Unix time if it is further than this from now. */
const TIME_MS_MAX = 800 * DAY_MS;
/**
 * Matches tables and columns of sessions and tokens.
 * Those that may hold a credential of the test do not age, because a request that races with a job needs a valid one.
 */
const OF_SESSION = /session|token/i;
/** A shorter text may be a part of a credential by chance. */
const TOKEN = /[\w-]{12,}/g;

export const AGES = [
  { words: "an hour", ms: HOUR_MS },
  { words: "a day", ms: DAY_MS },
  { words: "40 days", ms: 40 * DAY_MS },
] as const;

export function afterTime(
  checkpoint: Checkpoint,
  first: Checkpoint,
  ms: number,
  all: readonly JourneyRequest[],
): Checkpoint {
  const seeded = [...tablesIn(first)].flatMap(([place, { rows }]) => (rows.size > 0 ? place : []));
  const kept = [...seeded, ...signInTablesOf(all)];
  const isKept = (site: string): boolean => OF_SESSION.test(site) && kept.some((place) => site.startsWith(`${place}.`));
  const moves = (epochMs: number, site: string): boolean =>
    Math.abs(epochMs - checkpoint.atMs) < TIME_MS_MAX && !isKept(site);
  const shift = { seconds: -(ms + MARGIN_MS) / 1000, isDeep: true, movesDates: true, moves };
  const states = checkpoint.states.map((state, at) => withShiftedTimes(state, { ...shift, since: first.states[at] }));
  return { ...checkpoint, states };
}

/** The tables that store a credential which the test sends, and those that the service writes when it issues one. */
const signInTablesOf = onceFor((all: readonly JourneyRequest[]): ReadonlySet<string> => {
  const headers = all.flatMap((one) => headersOf(one.request).filter(([name]) => isCredentialOf(one, name)));
  const sent = String([...new Set(headers.map(([, value]) => value))]);
  const hasCredential = (text: string): boolean => text.match(TOKEN)?.some((one) => sent.includes(one)) ?? false;
  const rows = all.flatMap(({ response, before, settled }) => {
    const issues = hasCredential(`${Object.values(response.headers)} ${response.body.text}`);
    return changedRows(before, settled).filter(
      ({ id, after = {} }) => issues || hasCredential(`${id} ${Object.values(after)}`),
    );
  });
  return new Set(rows.map(({ place }) => place));
});
