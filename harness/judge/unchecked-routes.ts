/** Each keyed route must have its checks, so one that was judged does not stand in for another. */

import type { History, Recorded } from "../model/run/history.ts";
import { checkSafely, type Invariant } from "../model/run/invariant.ts";
import { ABOUT_THE_CALLER, explanationOf } from "./evidence/excuses/explanation.ts";
import { isKeyRefused, name } from "./evidence/responses/responses.ts";
import { extended } from "./extended.ts";

interface UncheckedRoute {
  readonly route: string;
  readonly reason: string;
}

/** The routes on which an invariant that the scenario exercises has nothing to check. */
export function uncheckedRoutes(
  history: History,
  findings: readonly { readonly invariant: Invariant }[],
): readonly UncheckedRoute[] {
  const exercised = findings.filter(({ invariant }) => history.scenario.exercises.includes(invariant.id));
  // A play may begin on another route, and ends on its own.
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

/** No invariant judges such a response. An earlier play may have met an expired token, or the limit of an old process. */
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
