/** Names each piece of the work that a run wants from the merge base. A kept result serves a run if it has them all. */
import { hash } from "node:crypto";
import type { RouteChoice } from "../../../model/run/route-choice.ts";
import { isOfScenarios, type TestChoice } from "../../../model/run/test-choice.ts";

/** `setting` has whatever else the branch has decided for the base. */
export function piecesOf(tests: TestChoice, setting: object): readonly string[] {
  const pieces = isOfScenarios(tests) ? tests.map(({ id }) => id) : piecesOfJourney(tests);
  // Whether a failure was rare on the branch is chance, and does not make it another trial.
  const textOf = (piece: unknown) => JSON.stringify(piece, (key, one) => (key === "isIntermittent" ? undefined : one));
  return [...new Set([setting, ...pieces].map((piece) => hash("sha256", textOf(piece), "base64url").slice(0, 16)))];
}

function piecesOfJourney({ again, scenarios }: RouteChoice): readonly unknown[] {
  const { failures = [], checkedRoutes = [], cells = [], journeys = [], ...others } = again ?? {};
  return [
    others,
    ...journeys.map((journey) => ({ journey })),
    // A result also serves a run in which chance has shown only a part of a trial's harm.
    ...failures
      .flat()
      .flatMap(({ wrong, sites = [], ...trial }) => [
        trial,
        ...[...wrong, ...sites].map((harm) => ({ ...trial, harm })),
      ]),
    ...checkedRoutes.flatMap((route) => (scenarios?.only ?? []).map((check) => ({ route, check }))),
    ...cells.flatMap(({ situations, ...cell }) => [cell, ...situations.map((situation) => ({ ...cell, situation }))]),
  ];
}
