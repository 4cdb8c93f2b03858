/** Each keyed route must have its checks, so one that was judged does not stand in for another. */
import type { History, Recorded } from "../../../model/run/history.ts";
import { checkSafely, type Invariant } from "../../../model/run/invariant.ts";
import { extended } from "../../extended.ts";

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
    return exercised.flatMap(({ invariant }) => {
      const verdict = checkSafely(invariant, own);
      if (verdict.result !== "skip" || verdict.excused) return [];
      return { route, reason: `the check ${invariant.id} could not run: ${verdict.reason}` };
    });
  });
}
