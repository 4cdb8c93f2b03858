/** Merges the results that a resumed run and its earlier runs have for one route. */

import type { RouteGroup } from "../../model/run/route-group.ts";
import type { CellGap } from "../../model/run/scorecard.ts";
import type { Varying } from "../../model/run/state-changes.ts";
import { trialsApart } from "../play/recorded-group.ts";
import { joinedRecords } from "../trials/schedule/route-record.ts";
import { withoutNumbers } from "./milestones.ts";

export function joinedRuns(own: RouteGroup, earlier: readonly RouteGroup[]): RouteGroup {
  if (earlier.length === 0) return own;
  const all = [...earlier, own];
  const joined = earlier.reduce(joinedRecords, own);
  // `main` holds the results of the run with the most kinds of duplicate trials, such as sequential and concurrent.
  // The self-check, which tests the judge by planting defects in results, uses the trials in `main`.
  const main = all.reduce((best, one) => (rankOf(one) >= rankOf(best) ? one : best));
  const others = all.filter((one) => one !== main && one.trials.some(({ kind }) => kind !== "clean"));
  // If any run saw the service execute a repeated request a second time, keep that result.
  const { repeat, wasSafe } = all.findLast(({ facts }) => facts.repeat?.effect === "runs-again")?.facts ?? {};
  const partners = Object.keys(joined.facts.varyingWith ?? {});
  const varyingIn = (pick: (group: RouteGroup) => Varying | undefined): Varying => Object.assign({}, ...all.map(pick));
  return {
    ...joined,
    facts: {
      ...joined.facts,
      gaps: withoutPlayed(joined),
      varying: varyingIn(({ facts }) => facts.varying),
      varyingWith: Object.fromEntries(partners.map((one) => [one, varyingIn(({ facts }) => facts.varyingWith?.[one])])),
      ...(repeat && { repeat }),
      ...(wasSafe && { wasSafe }),
    },
    trials: [...main.trials, ...others.flatMap(trialsApart)],
  };
}

/** Counts the kinds of trials, such as `repeat` and `at-once`, that send the same request twice without a fault. */
function rankOf({ trials }: RouteGroup): number {
  const duplicates = trials.filter(({ story, fault, sent }) => !story && !fault && sent[0] === sent[1]);
  return new Set(duplicates.map(({ kind }) => kind)).size;
}

/**
 * Removes the "untested" entries of trials that one of the merged runs has played. Ids are compared without suffixes
 * such as ` (2)`, because each run may number the competing requests of its races differently.
 */
function withoutPlayed({ facts: { gaps = [] }, trials }: RouteGroup): readonly CellGap[] {
  const idOf = ({ situation, candidate = "" }: Partial<Pick<CellGap, "situation" | "candidate">>): string =>
    `${situation} ${withoutNumbers(candidate)}`;
  const played = new Set([...trials.map(({ end }) => end), ...gaps.filter(({ kind }) => kind !== "listed")].map(idOf));
  const distinct = new Map(gaps.map((one) => [JSON.stringify(one), one]));
  return [...distinct.values()].filter((one) => one.kind !== "listed" || !played.has(idOf(one)));
}
