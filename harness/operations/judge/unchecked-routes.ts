/** Finds the keyed routes whose contract checks did not run. Checking one route says nothing about another. */

import { extended } from "../../model/run/extended.ts";
import type { History, Recorded } from "../../model/run/history.ts";
import { checkSafely, type Invariant } from "../../model/run/invariant.ts";
import { isKeyRefused, name } from "../../model/run/responses.ts";
import { ABOUT_THE_CALLER, explanationOf } from "./evidence/excuses/explanation.ts";

interface UncheckedRoute {
  readonly route: string;
  readonly reason: string;
}

/** Lists the routes on which one of the scenario's invariants had nothing to check. */
export function uncheckedRoutes(
  history: History,
  checks: readonly { readonly invariant: Invariant }[],
): readonly UncheckedRoute[] {
  const exercised = checks.filter(({ invariant }) => history.scenario.exercises.includes(invariant.id));
  // Assigns each trial to the route of its last request, because it may begin on another route.
  const routeOfPlay = new Map(history.attempts.map(({ attempt }) => [attempt.reference, attempt.endpoint]));
  return [...new Set(routeOfPlay.values())].flatMap((route) => {
    const isOwn = (one: Recorded | undefined): boolean => routeOfPlay.get(one?.attempt.reference ?? "") === route;
    const own = extended(history, {
      attempts: history.attempts.filter(isOwn),
      groups: history.groups.filter(({ attempts }) => attempts.some(isOwn)),
      operations: history.operations.filter(({ attempts }) => attempts.some(isOwn)),
    });
    const excused = excusedInLastPlay(own);
    if (excused !== undefined) {
      const doubt = "may be about its user or a rate limit. If it is about the key, name that status in `contract`";
      return { route, reason: `the response to ${name(excused)} ${doubt}` };
    }
    return exercised.flatMap(({ invariant }) => {
      const verdict = checkSafely(invariant, own);
      if (verdict.result !== "skip" || verdict.excused) return [];
      return { route, reason: `the check ${invariant.id} could not run: ${verdict.reason}` };
    });
  });
}

/**
 * Finds a 401, 403, or 429, which no invariant judges. Checks only the last run, because an earlier one may have had an
 * expired token or an old process's rate limit.
 */
function excusedInLastPlay(history: History): Recorded | undefined {
  const last = history.attempts.at(-1)?.attempt.reference;
  return history.attempts.find(
    (one) =>
      one.attempt.reference === last &&
      one.attempt.payload.kind !== "invalid" &&
      !isKeyRefused(history.contract, one) &&
      explanationOf(history, one, ABOUT_THE_CALLER) !== null,
  );
}
