/**
 * Compares a run with earlier reports of the same service. A team can then add the CI check to a service that already
 * fails: only new violations fail the run.
 */

import { grouped } from "../core/grouped.ts";
import { placeOfWrong } from "../model/run/wrong-place.ts";
import { coverageOf, hasNewObstacle, newlyUntested } from "./known-coverage.ts";
import {
  checkedIn,
  type Defect,
  defectsIn,
  idsOf,
  isAmong,
  isChecked,
  isSame,
  isSameDeed,
  isTestedIn,
  partsOf,
  type Seen,
  seenIn,
} from "./known-defects.ts";
import { KNOWN_FORMAT, type KnownFailure, type KnownFile } from "./known-file.ts";
import { routesToday, withRenames } from "./known-renames.ts";
import { newOnRoute, routeViolationsIn, unknownOnRoute } from "./known-routes.ts";
import { isFixedIn, trialFailuresIn, triedIn } from "./known-trials.ts";
import type { Report } from "./report.ts";
import { causeWith, toldCauses } from "./reporters/failures/told-causes.ts";
import { isFoundAmong } from "./upgrade/known-places.ts";
import { reasonIdentity } from "./upgrade/known-reasons.ts";

export type Known = NonNullable<Report["known"]>;

export function comparedWith(report: Report, files: readonly (Report | KnownFile)[]): Known {
  const { files: earlier, renamed } = withRenames(files.map(shortFormOf), routesToday(report));
  const untested = newlyUntested(report, earlier);
  const known = seenIn(earlier);
  const found = defectsIn(report);
  const matched = found.filter((one) => known.some((other) => isSame(one, other)));
  const knownCauses = new Set(matched.flatMap(({ causes }) => (causes.length === 1 ? causes : [])));
  // A violation is not new if all its causes are known and no earlier run made this check.
  const isFoundAgain = (one: Seen): boolean =>
    one.causes.length > 0 &&
    one.causes.every((cause) => knownCauses.has(cause)) &&
    !earlier.some((then) => isChecked(then, one));
  const ofRoutes = routeViolationsIn(report);
  const fresh = withoutRepetitions([
    ...found.filter((one) => one.place === undefined && !matched.includes(one) && !isFoundAgain(one)),
    ...ofRoutes.flatMap((one) => newOnRoute(one, earlier, ofRoutes)),
  ]).filter((one) => !isAmong(report.against?.failures ?? [], one));
  const isCoarse = ofRoutes.some(
    (one) => unknownOnRoute(one, earlier).length > 0 && newOnRoute(one, earlier, ofRoutes).length === 0,
  );
  return {
    result: resultOf(report, earlier, fresh),
    new: fresh,
    fixed: fixedIn(report, earlier),
    ...(untested.length > 0 && { untested }),
    ...(renamed.length > 0 && { renamed }),
    ...(isCoarse && { isCoarse }),
  };
}

function fixedIn(report: Report, earlier: readonly KnownFile[]): Known["fixed"] {
  const all = earlier
    .flatMap(({ failures }) => failures)
    .map((entry) => ({ ...entry, parts: fixedPartsOf(entry, report) }));
  const open = all.filter(({ parts, trials, scenarios }) => parts.length < (trials ? 1 : scenarios.length));
  return withoutRepetitions(
    all.flatMap(({ finding, parts }) => {
      if (finding === undefined) return parts;
      const isPartial = open.some((one) => one.finding === finding);
      return parts.map((part) => ({ ...part, finding, ...(isPartial && { isPartial }) }));
    }),
  );
}

/** The parts of a known failure that the run tested and no longer found. */
export function fixedPartsOf(entry: KnownFailure, report: Report): readonly Seen[] {
  const { invariant, operation, cause, trials, wrong = [], scenarios } = entry;
  if (trials === undefined) {
    const [found, ofRoutes] = [defectsIn(report), routeViolationsIn(report)];
    const isFound = (one: Seen): boolean => found.some((two) => isSameDeed(one, two)) || isFoundAmong(ofRoutes, one);
    return partsOf(entry).filter((one) => isTestedIn(report, one) && !isFound(one));
  }
  const [scenario = ""] = scenarios;
  const place = entry.place ?? placeOfWrong(wrong[0] ?? "");
  const defect = { invariant, scenario, operation, cause, place, trial: trials[0], causes: [] };
  return isTestedIn(report, defect) && isFixedIn(report, entry) ? [defect] : [];
}

/** Whether the defect is new regardless of its cause and of the other scenarios' results. */
export function isCertainlyNew(defect: Defect, earlier: readonly KnownFile[]): boolean {
  const failures = earlier.flatMap((one) => one.failures);
  const isListed = failures.some(
    (one) => one.invariant === defect.invariant && one.scenarios.includes(defect.scenario),
  );
  return !isListed && (failures.length === 0 || earlier.some((then) => isChecked(then, defect)));
}

/**
 * Merges reports and known files into one known file. It is sorted, so that a new version differs only where the
 * failures do.
 */
export function knownFileOf(files: readonly (Report | KnownFile)[]): KnownFile {
  const all = files.map(shortFormOf);
  const union = (namesOf: (file: KnownFile) => readonly string[] | undefined): string[] =>
    sorted(all.flatMap((one) => namesOf(one) ?? []));
  const alike = grouped(
    all.flatMap(({ failures }) => failures),
    ({ invariant, operation, harm, cause, place, family, wrong, columns, mayVary, trials, differs, finding }) =>
      JSON.stringify([
        invariant,
        operation,
        ...(trials ? [family, wrong, mayVary] : [harm, cause, place]),
        ...(differs ? [differs] : []),
        // Two findings may do the same harm, and each is accepted and fixed by itself.
        ...(columns ? [columns, finding] : []),
      ]),
  );
  const covered = union(({ routes }) => Object.keys(routes)).map((route) => {
    const listOf = (field: "tested" | "writes") => union(({ routes }) => routes[route]?.[field]);
    return [route, { tested: listOf("tested"), writes: listOf("writes") }] as const;
  });
  const routes = union(({ tried }) => Object.keys(tried));
  const checks = all.flatMap(({ checked }) => (checked === "all" ? [] : checked));
  const checked = {
    invariants: sorted(checks.flatMap(({ invariants }) => invariants)),
    scenarios: sorted(checks.flatMap(({ scenarios }) => scenarios)),
  };
  return {
    format: KNOWN_FORMAT,
    failures: sorted([...alike.keys()]).flatMap((name) => {
      const same = alike.get(name) ?? [];
      const first = same.find(({ place }) => place !== undefined) ?? same[0];
      if (first === undefined) return [];
      const notes = [...new Set(same.flatMap(({ note }) => note ?? []))];
      return {
        ...first,
        ...(first.trials && { trials: sorted(same.flatMap(({ trials = [] }) => trials)) }),
        scenarios: sorted(same.flatMap(({ scenarios }) => scenarios)),
        ...(notes.length > 0 && { note: notes.join("; ") }),
      };
    }),
    tried: Object.fromEntries(routes.map((route) => [route, union(({ tried }) => tried[route])])),
    routes: Object.fromEntries(covered),
    inconclusive: {
      scenarios: union((one) => one.inconclusive.scenarios),
      reasons: union((one) => one.inconclusive.reasons),
    },
    checked: checks.length < all.length ? "all" : checked,
  };
}

function sorted(names: readonly string[]): string[] {
  return [...new Set(names)].sort();
}

/** The reasons that may be saved as known. An early end is excluded, or later runs could end early and still pass. */
export function acceptableReasons({ reasons }: Report): string[] {
  return reasons.filter((reason) => !reason.startsWith("the run ended before "));
}

function shortFormOf(file: Report | KnownFile): KnownFile {
  if (!("verdict" in file)) return file;
  const causes = toldCauses(file).filter(({ isAdvice }) => !isAdvice);
  const ofTrials = trialFailuresIn(file, causes);
  const others = defectsIn(file).filter(({ hasTrial }) => !hasTrial);
  return {
    format: KNOWN_FORMAT,
    failures: [
      ...others.map(({ invariant, operation, place, harm, cause, differs, scenario }) => ({
        invariant,
        operation,
        place,
        harm,
        cause,
        ...(differs && { differs }),
        scenarios: [scenario],
        finding: causeWith(causes, { invariant, operation, place, cause, differs, scenario })?.id,
      })),
      ...ofTrials,
    ],
    tried: triedIn(file, ofTrials),
    routes: coverageOf(file),
    inconclusive: { scenarios: idsOf(file.scenarios, "inconclusive"), reasons: acceptableReasons(file) },
    checked: checkedIn(file),
  };
}

/**
 * Computes the verdict without the known failures. Also ignores checks that were already inconclusive in an earlier
 * run.
 */
function resultOf(report: Report, earlier: readonly KnownFile[], fresh: readonly Defect[]): Report["verdict"] {
  if (report.verdict !== "fail" && report.verdict !== "inconclusive") return report.verdict;
  if (report.verdict === "fail" && fresh.length > 0) return "fail";
  const accepted = [...earlier.map(({ inconclusive }) => inconclusive), report.against];
  const wasOpen = (id: string): boolean =>
    [...earlier.flatMap(({ failures }) => failures), ...accepted].some((one) => one?.scenarios.includes(id));
  const knownReasons = accepted.flatMap((one) => one?.reasons ?? []).map(reasonIdentity);
  const isOpen =
    report.attempts === 0 ||
    report.routes?.some((row) => hasNewObstacle(row, earlier)) ||
    report.reasons.some((reason) => !knownReasons.includes(reasonIdentity(reason))) ||
    report.scenarios.some(({ id, verdict }) => verdict === "inconclusive" && !wasOpen(id)) ||
    report.scenarios.some(({ skipKind }) => skipKind === "bail");
  return isOpen ? "inconclusive" : "pass";
}

function withoutRepetitions(seen: readonly Seen[]): Defect[] {
  const defects = seen.map(({ harm: _harm, causes: _causes, partner: _partner, hasTrial: _has, ...defect }) => defect);
  return [...new Map(defects.map((one) => [JSON.stringify(one), one])).values()];
}
