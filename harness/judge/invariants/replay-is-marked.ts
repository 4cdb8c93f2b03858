/** A client can tell a stored answer from a first one: replays carry the contract's marker, first answers do not. */

import type { History } from "../../model/run/history.ts";
import { type Invariant, unnamed, type Violation, verdictOf, violation } from "../../model/run/invariant.ts";
import { loneFirst } from "../evidence/key-group.ts";
import { ownGroups } from "../evidence/key-scope.ts";
import { deviation, ownedKey } from "../evidence/owner.ts";
import { type Answered, isMarkedReplay, isSuccess, name } from "../evidence/responses.ts";

export const replayIsMarked = {
  id: "replay-is-marked",
  level: "should",
  statement: "A replayed answer carries the promised marker, and a first answer does not",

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
      // Otherwise it may be somebody else's answer.
      const isFirst = loneFirst(history, group) === owner;
      checked += replays.length + (isFirst ? 1 : 0);
      const unmarked = replays.find((replay) => isMarkedReplay(contract, replay) === false);
      if (isFirst && isMarkedReplay(contract, owner)) violations.push(wronglyMarked(history, owner));
      else if (unmarked !== undefined) violations.push(notMarked(history, owner, unmarked));
    }
    return verdictOf(checked, violations, "no key was answered with a success whose kind is known");
  },
} as const satisfies Invariant;

/** Another answer is none: the request was executed anew, and that is not for this invariant to say. */
function isReplay(history: History, owner: Answered, later: Answered): boolean {
  return isSuccess(history, later) && deviation(history, owner, later) === null;
}

function notMarked({ contract }: History, owner: Answered, replay: Answered): Violation {
  return violation([owner, replay], {
    message: `${name(replay)} repeats the answer of ${name(owner)} and is not marked as a replay`,
    expected: markerText(contract.replay.marker),
    actual: foundText(contract.replay.marker, replay),
  });
}

function wronglyMarked({ contract }: History, owner: Answered): Violation {
  return violation([owner], {
    message: `${name(owner)} was the first with its key and is marked as a replay`,
    expected: `not ${markerText(contract.replay.marker)}`,
    actual: foundText(contract.replay.marker, owner),
  });
}

type Marker = History["contract"]["replay"]["marker"];

function markerText(marker: Marker): string {
  return marker === null ? "no marker" : `${marker.header}: ${marker.value}`;
}

function foundText(marker: Marker, { outcome }: Answered): string {
  const value = marker === null ? undefined : outcome.headers[marker.header.toLowerCase()];
  return value === undefined ? "no such header" : `${marker?.header}: ${value}`;
}
