/** Chooses the requests with which a route races. They come from the whole recording, even if `--route` is set. */

import { firstOfEach } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { isListed } from "../../../../model/run/writes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import {
  CONFLICT_KINDS,
  type Conflict,
  type ConflictFacts,
  commute,
  conflictsBetween,
  isSameRow,
  seesInOneLook,
} from "../../experiments/rivals/conflicts.ts";
import { type Recording, recordingOf } from "../../experiments/rivals/recording.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export interface Pair {
  /**
   * The competing request.
   * If it is the route's own request, the race is between two separate operations on that route, such as two checkouts.
   */
  readonly other: JourneyRequest;
  readonly conflicts: readonly Conflict[];
}

export const pairsOf = onceFor((route: JourneyRoute) => pairsAmong(route.request, conflictFactsOf(route)));

/**
 * Pairs `request` with one request of each kind that conflicts with it.
 * The most direct conflicts come first: two writes to one column rank above a write and a read.
 */
export function pairsAmong(request: JourneyRequest, facts: ConflictFacts): readonly Pair[] {
  const { all } = facts.recording;
  const pairWith = (other: JourneyRequest): Pair => ({ other, conflicts: conflictsBetween(request, other, facts) });
  const closest = [...new Set([...all.slice(all.indexOf(request)), ...all.toReversed()])]
    .filter((one) => one !== request && one.changes.length > 0 && one.response.status < 400)
    .map(pairWith)
    .filter(({ conflicts }) => conflicts.length > 0)
    .sort((one, other) => rankOf(one) - rankOf(other));
  const pairs = firstOfEach(closest, ({ other }) => other.shape);
  const near = pairs.filter(
    ({ other, conflicts }) =>
      other.shape !== request.shape && conflicts.some(({ kind }) => kind === "column" || kind === "job"),
  );
  const own = pairWith(request);
  // Race the route against itself first if it updates a shared row, such as a stock. That is the most common race.
  const isFirst = own.conflicts.some(
    ({ kind, sides: [{ row }] }) => kind === "column" && row && !facts.recording.owns(request, row),
  );
  return [...new Set([...(isFirst ? [own] : []), ...near, own, ...pairs])];
}

/** Returns the result for two requests that need no race, such as two plain increments. Otherwise undefined. */
export function resultBeforePlays(
  request: JourneyRequest,
  { other, conflicts }: Pair,
  { isEffect, recording }: ConflictFacts,
) {
  if (other === request) return undefined;
  if (commute(request, other)) return "commutes";
  const isOneWay = conflicts.every(({ kind }) => kind === "read" || kind === "row");
  if (isOneWay && (onlyCreatesFor(request, other, recording) || onlyCreatesFor(other, request, recording)))
    return "apart";
  const isOneLook = seesInOneLook(request, other, isEffect) || seesInOneLook(other, request, isEffect);
  return isOneLook && conflicts.every(({ kind }) => kind === "read") ? "one-look" : undefined;
}

/**
 * Whether the request `one` only creates rows that a second request (`user`) depends on, and does so in one commit.
 * For example, a sign-up creates the account that a checkout needs.
 */
function onlyCreatesFor(one: JourneyRequest, user: JourneyRequest, recording: Recording): boolean {
  const isAtomic = one.steps.filter(({ at, isDurable }) => isDurable && !at.isLate).length === 1;
  const isNew = recording.rowsOf(one).every(({ before }) => !before) && recording.sourcesOf(one).length === 0;
  return isAtomic && isNew && recording.withSources(recording.sourcesOf(user)).some(({ shape }) => shape === one.shape);
}

export function conflictFactsOf(route: JourneyRoute): ConflictFacts {
  const { facts, records } = route.run;
  const { keyRecords = [], caches = [], rateLimiters = [] } = facts.evidence ?? {};
  const [{ rules }, { noise, polls }] = [route.run.record(), route.target];
  const sideTables = [...records, ...keyRecords, ...caches, ...rateLimiters];
  const isEffect = (table: string, column?: string): boolean => {
    const site = { table, ...(column && { column }) };
    if (isListed(rules.ignore, site) || [table, `${table}.${column}`].some((one) => noise.varying[one] === "write"))
      return false;
    return (
      !sideTables.includes(table) ||
      (route.request.changes.some(({ place }) => place === table) && !records.includes(table))
    );
  };
  return { recording: recordingOf(route), isEffect, isPolled: (table) => polls.reads(table) };
}

/**
 * Ranks a pair by its most direct conflict, in the order of `CONFLICT_KINDS`. A lower rank goes first.
 * In a tie, a pair whose two requests use the same row wins.
 */
function rankOf({ conflicts: [closest] }: Pair): number {
  const [ours, theirs] = closest?.sides.map(({ row }) => row) ?? [];
  return 2 * CONFLICT_KINDS.indexOf(closest?.kind ?? "read") + Number(!ours || !theirs || !isSameRow(ours, theirs));
}
