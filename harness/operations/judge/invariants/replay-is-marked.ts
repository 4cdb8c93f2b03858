/** A client can tell a stored response from a first one: only replays carry the contract's replay header. */

import type { History } from "../../../model/run/history.ts";
import { type Invariant, unnamed, type Violation, verdictOf, violation } from "../../../model/run/invariant.ts";
import { isMarkedReplay, isSuccess, name, type RecordedResponse } from "../../../model/run/responses.ts";
import { loneFirst } from "../evidence/keys/key-group.ts";
import { ownGroups } from "../evidence/keys/key-scope.ts";
import { deviation, ownedKey } from "../evidence/keys/owner.ts";

export const replayIsMarked = {
  id: "replay-is-marked",
  level: "should",
  statement: "A replayed response has the promised replay header, and a first response does not",

  check(history: History) {
    const { contract } = history;
    if (contract.replay.marker === null) return unnamed("replay marker");
    const violations: Violation[] = [];
    let checked = 0;
    for (const group of ownGroups(history)) {
      const owned = ownedKey(history, group);
      if (owned === null) continue;
      const { owner } = owned;
      const replays = owned.later.filter((later) => isReplay(history, owner, later));
      // If other attempts overlapped the first success, that success may itself be a replay.
      const isFirst = loneFirst(history, group) === owner;
      checked += replays.length + (isFirst ? 1 : 0);
      const unmarked = replays.find((replay) => isMarkedReplay(contract, replay) === false);
      if (isFirst && isMarkedReplay(contract, owner)) violations.push(wronglyMarked(history, owner));
      else if (unmarked !== undefined) violations.push(notMarked(history, owner, unmarked));
    }
    return verdictOf(checked, violations, "no success response was clearly either a first response or a replay");
  },
} as const satisfies Invariant;

/**
 * Whether `later` repeats the first response. A different response means a second execution, which other invariants
 * report.
 */
function isReplay(history: History, owner: RecordedResponse, later: RecordedResponse): boolean {
  return isSuccess(history, later) && deviation(history, owner, later) === null;
}

function notMarked({ contract }: History, owner: RecordedResponse, replay: RecordedResponse): Violation {
  return violation([owner, replay], {
    kind: "missing-replay-marker",
    message: `${name(replay)} repeats the response of ${name(owner)} but is not marked as a replay`,
    expected: markerText(contract.replay.marker),
    actual: foundText(contract.replay.marker, replay),
  });
}

function wronglyMarked({ contract }: History, owner: RecordedResponse): Violation {
  return violation([owner], {
    kind: "wrong-replay-marker",
    message: `${name(owner)} was the first request with its key but is marked as a replay`,
    expected: `not ${markerText(contract.replay.marker)}`,
    actual: foundText(contract.replay.marker, owner),
  });
}

type Marker = History["contract"]["replay"]["marker"];

function markerText(marker: Marker): string {
  return marker === null ? "no marker" : `${marker.header}: ${marker.value}`;
}

function foundText(marker: Marker, { outcome }: RecordedResponse): string {
  const value = marker === null ? undefined : outcome.headers[marker.header.toLowerCase()];
  return value === undefined ? "no such header" : `${marker?.header}: ${value}`;
}
