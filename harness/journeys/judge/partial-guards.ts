/**
 * Finds a duplicate write that is not new, although only the branch fails the trial. The branch adds a guard against
 * repeats, and that guard fails. The merge base has no guard, so it passes, but it writes twice too.
 */
import type { RouteGroup, RouteTrial } from "../../model/run/route-group.ts";
import { siteOfDifference } from "../../model/run/state-changes.ts";
import { isExtra, placeOfWrong } from "../../model/run/wrong-place.ts";
import { assessmentsOf } from "./counted-trials.ts";
import { differencesFrom, isSurplus } from "./differences.ts";
import { cleanOf } from "./right-ends.ts";
import { wrongPlacesOf } from "./wrong-places.ts";

/** Both lists have the requests of one route. `wrong` is a label such as `orders: extra`. */
export function isDoubledOnBase(
  ofBranch: readonly RouteGroup[],
  ofBase: readonly RouteGroup[],
  { trial: name, wrong }: { readonly trial: string; readonly wrong: string },
): boolean {
  const place = placeOfWrong(wrong);
  const results = ofBranch.flatMap((group) =>
    [...assessmentsOf(group)].flatMap(([trial, assessment]) => {
      if (trial.end.identity?.name !== name || !wrongPlacesOf(assessment).includes(wrong)) return [];
      const base = ofBase.find((one) => one.name === group.name);
      if (base === undefined || !runsAgain(base) || runsAgain(group) || !isRepeated(group, trial)) return false;
      const [now, before] = [
        doubledIn(group, trial, place),
        playsOf(base, name).map((one) => doubledIn(base, one, place)),
      ];
      return now.length > 0 && before.some((sites) => now.every((site) => sites.includes(site)));
    }),
  );
  return isExtra(wrong) && results.length > 0 && results.every(Boolean);
}

function runsAgain({ facts }: RouteGroup): boolean {
  return facts.repeat?.effect === "runs-again";
}

/** Whether the trial sends only the recorded request, more than once, in the state of the test. */
function isRepeated({ name }: RouteGroup, { sent, end }: RouteTrial): boolean {
  return end.start === undefined && sent.length > 1 && sent.every((one) => one === name);
}

/** The base's plays of the trial `name`. The base lacks a trial that targets the new guard, so use its plain repeat. */
function playsOf(base: RouteGroup, name: string): readonly RouteTrial[] {
  const repeated = base.trials.filter((one) => isRepeated(base, one));
  const same = repeated.filter(({ end }) => end.identity?.name === name);
  return same.length > 0 ? same : repeated.filter(({ kind }) => kind === "clean");
}

/** The rows and columns of `place` where the trial leaves more than a single request does. */
function doubledIn(group: RouteGroup, trial: RouteTrial, place: string): readonly string[] {
  const once = cleanOf(group, [group.name]);
  const differences = once === undefined ? [] : differencesFrom(group, trial, once);
  return differences.filter((one) => one.change.place === place && isSurplus(one)).map(siteOfDifference);
}
