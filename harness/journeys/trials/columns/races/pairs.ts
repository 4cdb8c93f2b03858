/** Chooses the requests with which a route races. They come from the whole recording, whatever `--route` selects. */

import { grouped } from "../../../../core/grouped.ts";
import { onceFor } from "../../../../core/once-for.ts";
import { isListed } from "../../../../model/run/writes.ts";
import type { JourneyRequest } from "../../../record/journey-requests.ts";
import { isPage } from "../../../record/journey-requests.ts";
import {
  CONFLICT_KINDS,
  type Conflict,
  type ConflictFacts,
  conflictsBetween,
  isSameRow,
} from "../../experiments/rivals/conflicts.ts";
import { recordingOf } from "../../experiments/rivals/recording.ts";
import type { JourneyRoute } from "../../journey-route.ts";

export interface Pair {
  /** The route's own request stands for a second operation of its kind. */
  readonly other: JourneyRequest;
  readonly conflicts: readonly Conflict[];
  /** Whether the cell `races` needs this pair for its tick. */
  readonly isNeeded: boolean;
  readonly isBeyondLimit: boolean;
}

/** The most other requests for one route. Without a limit, the trials would grow with the square of the routes. */
export const PARTNERS_MAX = { quick: { needed: 8, further: 3 }, whole: { needed: 24, further: 24 } };

/** Of several requests of one kind, only so many are compared with the route. */
const ALIKE_MAX = 6;

const known = {
  quick: onceFor((route: JourneyRoute) => choose(route, true)),
  whole: onceFor((route: JourneyRoute) => choose(route, false)),
};

export function pairsOf(route: JourneyRoute, isQuick: boolean): readonly Pair[] {
  return known[isQuick ? "quick" : "whole"](route);
}

function choose(route: JourneyRoute, isQuick: boolean): readonly Pair[] {
  const { all } = recordingOf(route);
  const { request } = route;
  const facts = conflictFactsOf(route);
  const pairWith = (other: JourneyRequest): Pair => {
    const hasPage = isPage(request) || isPage(other);
    const conflicts = conflictsBetween(request, other, facts).filter(
      ({ kind }) => !isQuick || kind === "column" || (kind !== "read" && !hasPage),
    );
    return { other, conflicts, isNeeded: !hasPage && conflicts.some(isNeeded), isBeyondLimit: false };
  };
  const others = [...new Set([...all.slice(all.indexOf(request)), ...all.toReversed()])].filter(
    (one) => one !== request && one.changes.length > 0 && one.response.status < 400,
  );
  const closest = [...grouped(others, ({ shape }) => shape).values()]
    .flatMap((alike) => alike.slice(0, ALIKE_MAX))
    .map(pairWith)
    .filter(({ conflicts }) => conflicts.length > 0)
    .sort((one, other) => rankOf(one) - rankOf(other));
  const pairs = [...grouped(closest, ({ other }) => other.shape).values()].map(([first]) => first);
  const most = PARTNERS_MAX[isQuick ? "quick" : "whole"];
  // A second request of the same kind adds little to the rivals that are built from the first.
  const needed = pairs.filter((pair) => pair.isNeeded && pair.other.shape !== request.shape);
  const further = pairs
    .filter((pair) => !needed.includes(pair) && pair.other.answer !== "untested")
    .slice(0, most.further);
  const own = pairWith(request);
  // The race of two customers for one stock is the most common one.
  const isFirst = own.conflicts.some(
    ({ kind, sides: [{ row }] }) => kind === "column" && row && !facts.recording.owns(request, row),
  );
  return [
    ...(isFirst ? [own] : []),
    ...needed.map((pair, at) => ({ ...pair, isBeyondLimit: at >= most.needed })),
    ...(isFirst ? [] : [own]),
    ...further.map((pair) => ({ ...pair, isNeeded: false })),
  ];
}

export function isNeeded({ kind }: Conflict): boolean {
  return kind === "column" || kind === "job";
}

export function conflictFactsOf(route: JourneyRoute): ConflictFacts {
  const { plays, facts, records } = route.run;
  const { keyRecords = [], caches = [], rateLimiters = [] } = facts.evidence ?? {};
  const [{ rules }, { varying, polls }] = [route.run.record(), plays.target];
  const sideTables = [...records, ...keyRecords, ...caches, ...rateLimiters];
  const isEffect = (table: string, column?: string): boolean => {
    const site = { table, ...(column && { column }) };
    if (isListed(rules.ignore, site) || [table, `${table}.${column}`].some((one) => varying[one] === "write"))
      return false;
    return (
      !sideTables.includes(table) ||
      (route.request.changes.some(({ place }) => place === table) && !records.includes(table))
    );
  };
  return { recording: recordingOf(route), isEffect, isPolled: (table) => polls.reads(table) };
}

/** The closest conflict decides. Of two equal ones, that on the very same row goes first. */
function rankOf({ conflicts: [closest] }: Pair): number {
  const [ours, theirs] = closest?.sides.map(({ row }) => row) ?? [];
  return 2 * CONFLICT_KINDS.indexOf(closest?.kind ?? "read") + Number(!ours || !theirs || !isSameRow(ours, theirs));
}
